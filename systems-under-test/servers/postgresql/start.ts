import { notAsRoot } from "../not-as-root.ts";

/** Debian keeps the programs of each major version in a folder outside PATH. */
const FIND_PROGRAMS =
  'bin=$(dirname "$(realpath "$(command -v postgres || ls -dv /usr/lib/postgresql/*/bin/postgres | tail -n 1)")")';

export const VERSION_COMMAND = ["sh", "-c", `${FIND_PROGRAMS}; "$bin/postgres" --version`];

export const AS_POSTGRES = `
${notAsRoot("postgres")}
${FIND_PROGRAMS}
# The process that held this lock file died with its node.
rm -f database/postmaster.pid
`;

/** Passes its arguments to `postgres`. */
export const START_SCRIPT = `
cd "$(dirname "$0")"
${AS_POSTGRES}
if [ ! -e whole ]; then
  rm -rf database
  $as "$bin/initdb" -D "$PWD/database" -U postgres -A trust --locale=C -E UTF8 || exit
  echo "host all all all trust" >>database/pg_hba.conf
  # initdb has synced its files. The marker must not reach the disk before this change.
  sync database/pg_hba.conf && touch whole && sync whole .
fi
since14="-c recovery_init_sync_method=syncfs -c client_connection_check_interval=200"
[ "$(cut -d . -f 1 database/PG_VERSION)" -ge 14 ] || since14=
exec $as "$bin/postgres" -D "$PWD/database" -c unix_socket_directories= -c max_wal_size=64MB $since14 "$@"
`;

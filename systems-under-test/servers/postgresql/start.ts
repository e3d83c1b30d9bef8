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
# Whether a setting is valid depends on the build, and not only on the version.
accepts() { $as "$bin/postgres" -C port -D . -c config_file=/dev/null -c "$1" >/dev/null 2>&1; }
`;

/**
 * On SIGTERM, the server would wait for its clients to leave, until it is killed. This runs a command and sends it SIGINT
 * instead, which starts a fast shutdown and is the stop signal of the official image.
 */
const WITH_FAST_SHUTDOWN = `sh -c '"$@" & trap "kill -INT $!; wait $!; exit" TERM; wait $!' sh`;

/** Passes its arguments to `postgres`. A role's `postgresql.conf` adds settings, and its `pg_hba.conf` replaces the rules. */
export const START_SCRIPT = `
cd "$(dirname "$0")"
${AS_POSTGRES}
if [ ! -e whole ]; then
  rm -rf database
  $as "$bin/initdb" -D "$PWD/database" -U postgres -A trust --locale=C -E UTF8 || exit
  echo "host all all all trust" >>database/pg_hba.conf
  [ ! -e pg_hba.conf ] || cat pg_hba.conf >database/pg_hba.conf
  [ ! -e postgresql.conf ] || cat postgresql.conf >>database/postgresql.conf
  # initdb has synced its files. The marker must not reach the disk before these changes.
  sync database/*.conf && touch whole && sync whole .
fi
optional=
for setting in recovery_init_sync_method=syncfs client_connection_check_interval=200; do
  if accepts $setting; then optional="$optional -c $setting"; fi
done
exec $as ${WITH_FAST_SHUTDOWN} "$bin/postgres" -D "$PWD/database" -c unix_socket_directories= -c max_wal_size=64MB $optional "$@"
`;

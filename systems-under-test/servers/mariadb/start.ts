import { notAsRoot } from "../not-as-root.ts";

/** Redoes an incomplete setup. TMPDIR is per node: temporary files are named by PID, and PIDs can collide. */
export const MAKE_DATABASE = `
${notAsRoot("mysql")}
export TMPDIR="$PWD/temporary"
if [ ! -e whole ]; then
  rm -rf database
  $as mkdir -p "$TMPDIR"
  $as mariadb-install-db --no-defaults --datadir="$PWD/database" --skip-name-resolve || exit
  $as mkdir -p database/test
  sync -f . && touch whole && sync whole .
fi
`;

/** Lock waits time out with the clients. The socket path is relative, because an absolute one can be too long. */
export const START_SCRIPT = `
cd "$(dirname "$0")"
${MAKE_DATABASE}
exec $as mariadbd --no-defaults --datadir="$PWD/database" --socket=../socket --pid-file="$PWD/pid" \\
  --skip-name-resolve --skip-grant-tables --innodb-log-file-size=16M --innodb-buffer-pool-size=32M \\
  --innodb-lock-wait-timeout=1 "$@"
`;

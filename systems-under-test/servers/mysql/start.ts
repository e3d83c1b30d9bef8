import { notAsRoot } from "../not-as-root.ts";

/** A version ignores the `--loose` options that it lacks. See also MariaDB's script. */
const START_SCRIPT = `
cd "$(dirname "$0")"
${notAsRoot("mysql")}
server="$as mysqld --no-defaults --innodb-buffer-pool-size=32M --performance-schema=OFF --loose-mysqlx=OFF
  --loose-innodb-redo-log-capacity=32M --loose-innodb-log-file-size=16M --loose-information-schema-stats-expiry=0"
export TMPDIR="$PWD/temporary"
if [ ! -e whole ]; then
  rm -rf database
  $as mkdir -p "$TMPDIR"
  $server --datadir="$PWD/database" --initialize-insecure --init-file="$PWD/setup.sql" || exit
  sync -f . && touch whole && sync whole .
fi
exec $server --datadir="$PWD/database" --socket= --pid-file="$PWD/pid" --skip-name-resolve --innodb-lock-wait-timeout=1 "$@"
`;

/** MySQL 8 accepts no TCP connections with --skip-grant-tables, so clients need an account. */
const SETUP = `CREATE DATABASE test;
CREATE USER root@'%';
GRANT ALL ON *.* TO root@'%';
`;

export const FILES = { start: START_SCRIPT, "setup.sql": SETUP };

/**
 * Prints the members' peer URLs, once all peers that respond list this node as new. A peer that lags would give it its
 * old ID. Unlike the client port, the peer port also responds after a restart without a quorum.
 * One process polls, and without `fetch`, because each of those starts would cost a simulation more than an election.
 */
const LIST_MEMBERS = `
const list = (node) => new Promise((resolve) => {
  const request = http.get(node.split("=")[1] + "/members", { agent: false, signal: AbortSignal.timeout(2000) });
  request.on("error", () => resolve([]));
  request.on("response", (it) => resolve(it.toArray().then((parts) => JSON.parse(parts.join(""))).catch(() => [])));
});
const isNew = (it) => !it.name && it.peerURLs[0] === process.env.ETCD_INITIAL_ADVERTISE_PEER_URLS;
(async function poll() {
  const lists = (await Promise.all(process.env.ETCD_INITIAL_CLUSTER.split(",").map(list))).filter((it) => it?.length);
  if (lists.length === 0 || !lists.every((it) => it.some(isNew))) return timers.promises.scheduler.wait(300).then(poll);
  for (const it of lists[0]) fs.writeSync(1, it.peerURLs[0] + ",");
  process.exit();
})();
`;

/**
 * Starts etcd. A removed member exits and cannot reuse its data, so the script waits until the member is added again
 * and then joins with an empty data folder. The script can be killed at any time, so it records each step on disk
 * first. It also forwards SIGTERM, because in a container a graceful stop signals only this shell.
 */
export const START_SCRIPT = `
cd "$(dirname "$0")"
# Older versions refuse to start on arm64 without this.
case "$(uname -m)" in aarch64 | arm64) export ETCD_UNSUPPORTED_ARCH=arm64 ;; esac
for setting in $TUNING; do export "ETCD_$setting"; done
for setting in $ONCE_EXPERIMENTAL; do
  case "\${version:=$(etcd --version)}" in
    "etcd Version: 3."[0-5].*) export "ETCD_EXPERIMENTAL_$setting" ;;
    *) export "ETCD_$setting" ;;
  esac
done
while :; do
  if [ -e removed ]; then
    until members=$(node -e '${LIST_MEMBERS}') && [ -n "$members" ]; do
      sleep 0.3
    done
    cluster=
    for node in $(echo "$ETCD_INITIAL_CLUSTER" | tr , ' '); do
      case "$members" in *"\${node#*=},"*) cluster="$cluster,$node" ;; esac
    done
    echo "export ETCD_INITIAL_CLUSTER_STATE=existing ETCD_INITIAL_CLUSTER=\${cluster#,}" >joining
    rm -rf "$ETCD_DATA_DIR"
    rm removed
  fi
  (
    [ ! -e joining ] || . ./joining
    exec etcd
  ) &
  trap "kill $!; wait; exit" TERM
  wait $!
  code=$?
  # A join fails before it creates the log if the peers are unreachable or list other members. Try it again.
  [ $code = 0 ] || { [ $code = 1 ] && [ -e joining ] && [ ! -e "$ETCD_DATA_DIR/member/wal" ]; } || exit $code
  touch removed
done
`;

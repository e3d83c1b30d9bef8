/** Prints each member's state and peer URL. `etcdctl` is not part of the server's Go module, but Node.js is always there. */
const LIST_MEMBERS = `
const request = { method: "POST", body: "{}", signal: AbortSignal.timeout(2000) };
const lines = async (url) => (await (await fetch(url + "/v3/cluster/member/list", request)).json()).members
  .map((it) => (it.name ? "started " : "unstarted ") + it.peerURLs[0] + ",");
Promise.any(process.env.CLIENT_URLS.split(",").map(lines))
  .then((all) => fs.writeSync(1, all.join(os.EOL))).finally(() => process.exit());
`;

/**
 * Starts etcd. A removed member exits and cannot reuse its data, so the script waits until the member is added again
 * and then joins with an empty data folder. The script can be killed at any time, so it records each step on disk
 * first. It also forwards SIGTERM, because in a container a graceful stop signals only this shell.
 */
export const START_SCRIPT = `
cd "$(dirname "$0")"
for setting in $TUNING; do export "ETCD_$setting"; done
for setting in $ONCE_EXPERIMENTAL; do
  case "$(etcd --version)" in
    "etcd Version: 3."[0-5].*) export "ETCD_EXPERIMENTAL_$setting" ;;
    *) export "ETCD_$setting" ;;
  esac
done
while :; do
  if [ -e removed ]; then
    until members=$(node -e '${LIST_MEMBERS}') &&
      echo "$members" | grep -q "unstarted.*$ETCD_INITIAL_ADVERTISE_PEER_URLS,"; do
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
  wait $! || exit
  touch removed
done
`;

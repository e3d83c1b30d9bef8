/**
 * Starts etcd. A removed member exits and cannot reuse its data, so the script waits until the member is added again
 * and then joins with an empty data folder. The script can be killed at any time, so it records each step on disk
 * first. It also forwards SIGTERM, because in a container a graceful stop signals only this shell.
 */
export const START_SCRIPT = `
cd "$(dirname "$0")"
while :; do
  if [ -e removed ]; then
    until members=$(ETCDCTL_API=3 etcdctl --endpoints "$CLIENT_URLS" member list) &&
      echo "$members" | grep -q "unstarted.*$ETCD_INITIAL_ADVERTISE_PEER_URLS,"; do
      sleep 0.1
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

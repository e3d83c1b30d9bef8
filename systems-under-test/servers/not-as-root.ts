/**
 * Returns shell code that sets `$as`, a prefix for commands that cannot run properly as root. The prefix uses a user
 * namespace to appear as the package's user while keeping access to root's files. Where that is impossible, as in
 * containers, it switches to that user and makes the user the owner of the folder.
 */
export function notAsRoot(user: string): string {
  // Without mount propagation, the namespace would keep the disks of other runs busy until it exits. setpriv keeps the
  // command as PID 1 of its container. Under runuser, stopped children are never reaped, and Patroni waits for that.
  return `
as=
if [ "$(id -u)" = 0 ]; then
  # Only Debian's package creates the user.
  user=$(id -un ${user} 2>/dev/null || echo nobody)
  own_pids="unshare --pid --fork --kill-child --mount-proc --propagation slave"
  switch="setpriv --reuid $user --regid $(id -g $user) --init-groups"
  as="$own_pids --user --map-user=$user"
  programs=\${PATH%%:*}
  [ -d "$programs" ] || programs=/
  if ! $as true 2>/dev/null; then
    as="$switch env HOME=/"
    chown $user .
  elif ! $as test -w "$PWD" -a -x "$programs"; then
    # Under sudo, these can be in a private home, which takes a capability to enter. The secure bit keeps it for access(2).
    reads="--inh-caps +dac_read_search --ambient-caps +dac_read_search --securebits +no_setuid_fixup"
    as="$own_pids $switch $reads --pdeathsig keep env HOME=/"
    chown $user .
  fi
fi
`;
}

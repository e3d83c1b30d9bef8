/**
 * Returns shell code that sets `$as`, a prefix for commands that cannot run properly as root. The prefix uses a user
 * namespace to appear as the package's user while keeping the same file access. Where that is impossible, as in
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
  as="unshare --user --map-user=$user --pid --fork --kill-child --mount-proc --propagation slave"
  if ! $as true 2>/dev/null; then
    as="setpriv --reuid $user --regid $(id -g $user) --init-groups env HOME=/"
    chown $user .
  fi
fi
`;
}

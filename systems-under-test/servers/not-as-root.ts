/**
 * Shell that sets `$as`, to stand before commands that do not run as root, or do badly: it tells them that they are the user whom
 * their package made, who has the same rights on files. Where that is not possible, in containers, the folder is given to that user.
 */
export function notAsRoot(user: string): string {
  // With mounts of its own that follow nobody, it would keep the disks of other runs busy for as long as it lives.
  // setpriv leaves it the first process of its container: below runuser nobody reaps what it has stopped, and Patroni waits for that.
  return `
as=
if [ "$(id -u)" = 0 ]; then
  as="unshare --user --map-user=${user} --pid --fork --kill-child --mount-proc --propagation slave"
  if ! $as true 2>/dev/null; then
    as="setpriv --reuid ${user} --regid $(id -g ${user}) --init-groups env HOME=/"
    chown ${user} .
  fi
fi
`;
}

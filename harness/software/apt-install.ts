/**
 * A package's scripts manage its services through these programs. Each entry is the shell code that runs in place of one,
 * and then calls the real program unless it exits. `policy-rc.d` would not do: it cannot keep a service from being
 * enabled, it applies to the whole machine, and a crash would leave it behind.
 */
const WRAPPERS = {
  "deb-systemd-invoke": "exit 0",
  "invoke-rc.d": 'case " $* " in *" status "*) ;; *) exit 0 ;; esac',
  service: '[ "$2" = status ] || exit 0',
  systemctl:
    "for word; do case $word in start|stop|*restart|enable|reenable|preset) exit 0 ;; esac; done",
  // These two record a new service as disabled, so that an upgrade does not enable it. Existing links stay.
  "deb-systemd-helper": replacing("enable", "update-state"),
  "update-rc.d": replacing("defaults", "defaults-disabled"),
};

/** Waits for other installations, such as the automatic updates of a new machine. */
const APT = "apt-get -o DPkg::Lock::Timeout=300";

/** The wrappers are in /var/lib because /tmp can be mounted without the right to execute. */
const SCRIPT = `set -e
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
${APT} update
# apt can exit with 0 after an interrupt.
status=0
trap status=130 HUP INT TERM
bin=$(mktemp -d /var/lib/faultline-apt.XXXXXX)
trap 'rm -r "$bin"' EXIT
path=/usr/sbin:/usr/bin:/sbin:/bin
eval "$(apt-config shell path DPkg::Path)"
wrap() {
  # A script can test whether systemctl exists. The other programs can arrive as a dependency.
  [ "$1" != systemctl ] || command -v systemctl >/dev/null || return 0
  printf '#!/bin/sh\\n%s\\nPATH=%s\\nexec %s "$@"\\n' "$2" "$path" "$1" >"$bin/$1"
  chmod 755 "$bin" "$bin/$1"
}
${Object.entries(WRAPPERS)
  .map(([name, code]) => `wrap ${name} '${code}'`)
  .join("\n")}
unfinished=$(dpkg --audit) || true
${APT} -o "DPkg::Path=$bin:$path" install -y --no-install-recommends --no-remove --no-upgrade "$@" || status=$?
# The next use of apt would configure the unpacked packages, and start their services. Earlier ones are the user's.
[ $status = 0 ] || [ -n "$unfinished" ] || PATH=$bin:$path dpkg --configure --pending || true
exit $status`;

/** A command for root that installs packages. It removes no package, and starts, stops and enables no service. */
export function aptInstallCommand(packages: readonly string[]): readonly string[] {
  return ["/bin/sh", "-c", SCRIPT, "sh", ...packages];
}

function replacing(action: string, other: string): string {
  return `for word; do shift; [ "$word" != ${action} ] || word=${other}; set -- "$@" "$word"; done`;
}

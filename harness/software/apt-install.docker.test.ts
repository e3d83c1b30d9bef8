import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { startAttached } from "../drivers/docker/helper-container.ts";
import { dockerForTests } from "../drivers/docker/testing/docker-for-tests.ts";
import { aptInstallCommand } from "./apt-install.ts";

const { daemon, image } = await dockerForTests();

/** The user installs `own`. Faultline then installs a new service, one that fails, and one that conflicts with `own`. */
const SCRIPT = String.raw`
exec 3>&1 >&2
cd /tmp
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
printf '#!/bin/sh\nexit 104\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
package() {
  mkdir -p $1/DEBIAN $1/etc/init.d $1/lib/systemd/system
  printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n%s\n' $1 "$2" >$1/DEBIAN/control
  printf '[Install]\nWantedBy=multi-user.target\n' >$1/lib/systemd/system/$1.service
  printf '#!/bin/sh\n### BEGIN INIT INFO\n# Default-Start: 2\n# Default-Stop: 0\n### END INIT INFO\ntouch /run/%s.started\n' $1 >$1/etc/init.d/$1
  printf '#!/bin/sh\n%s\n' "update-rc.d $1 defaults; deb-systemd-helper enable $1.service; invoke-rc.d $1 start; $3" >$1/DEBIAN/postinst
  chmod +x $1/DEBIAN/postinst $1/etc/init.d/$1
  dpkg-deb --build $1
}
package db-own; package db-new; package db-rival "Conflicts: db-own"; package db-broken "" "exit 1"
dpkg -i db-own.deb
for name in new rival broken; do "$@" ./db-$name.deb; echo $name $? >&3; done
ls -d /run/*.started /etc/rc2.d/*db-* /etc/systemd/system/*.wants/db-* /var/lib/faultline* >&3`;

test("an install removes no package, and starts and enables no service", async () => {
  const { remove, streams } = await startAttached(daemon.docker, `faultline-apt-${process.pid}`, {
    Image: image,
    Entrypoint: ["sh", "-c", SCRIPT, "sh", ...aptInstallCommand([])],
    User: "0:0",
    HostConfig: { NetworkMode: "none" },
  });
  const [output, log] = await Promise.all([text(streams.output), text(streams.errors)]).finally(
    remove,
  );
  expect(output.trim().split("\n"), log).toEqual([
    "new 0",
    "rival 100",
    "broken 100",
    "/etc/rc2.d/K01db-broken",
    "/etc/rc2.d/K01db-new",
    "/etc/rc2.d/S01db-own",
    "/etc/systemd/system/multi-user.target.wants/db-own.service",
    "/run/db-own.started",
  ]);
});

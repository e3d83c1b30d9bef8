import { expect, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { serverContainer } from "./server-container.ts";

test.each([
  [["cat", "package.json"], {}, true],
  [["java", "-cp", "/usr/share/java/log.jar:docs/*", "Main"], {}, true],
  [["java", "-cp", "docs", "Main"], {}, true],
  [["java", "Main"], { CLASSPATH: "docs/*" }, true],
  [["server", "--config=package.json"], {}, true],
  [["sh", "-c", "exec cat package.json"], {}, true],
  [["server", "docs", "/data/server.conf", "http://10.0.0.1:80/"], {}, false],
  [["sh", "-c", "cd /data && chown db . && exec server --allow '*.*'"], {}, false],
])("%j with the variables %j mounts the project: %s", (command, env, isMounted) => {
  const folder = packageRoot();
  const server = { source: "packages", folder, ports: {}, command: () => command, env: () => env };
  const place = { id: "n1", addresses: new Map([["n1", "10.0.0.1"]]), bugs: [] };
  expect(serverContainer({ server, settings: {} }, place).mounts.length > 0).toBe(isMounted);
});

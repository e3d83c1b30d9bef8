import { inspect } from "node:util";
import { expect, test } from "vitest";
import { isSecretName, Redactor, secretsInCommand, secretsInText } from "./secrets.ts";

test("names that hold secrets are told from names that only mention them", () => {
  const secret =
    "DB_PASSWORD PGPASSWORD apiKey STRIPE_KEY --requirepass MYSQL_PWD GITHUB_TOKEN x-api-key clientSecret";
  const plain =
    "PWD OLDPWD key keyCount --key-count PASSWORD_FILE SSH_AUTH_SOCK PATH author passed maxWritesPerKey TOKEN_TTL idempotency_key Idempotency-Key partitionKey";
  expect(secret.split(" ").filter((name) => !isSecretName(name))).toEqual([]);
  expect(plain.split(" ").filter(isSecretName)).toEqual([]);
});

test.each([
  [
    "connecting to postgres://app:p@ss@db:5432/x",
    "connecting to postgres://app:[redacted]@db:5432/x",
  ],
  ["host=db password=ab1 ssl=off", "host=db password=[redacted] ssl=off"],
  ['config: {"apiKey": "a b", "port": 1}', 'config: {"apiKey": "[redacted]", "port": 1}'],
  ["faultline run x --set token=abc --seed 1", "faultline run x --set token=[redacted] --seed 1"],
  ["server --auth-token abc -v", "server --auth-token [redacted] -v"],
  ["got Bearer abcdef0123456789 from c1", "got Bearer [redacted] from c1"],
  ["-----BEGIN PRIVATE KEY-----\nAbC\n-----END", "-----BEGIN PRIVATE KEY-----[redacted]-----END"],
])("%s is redacted by its form", (text, expected) =>
  expect(new Redactor([]).text(text)).toBe(expected),
);

const headers = {
  authorization: "Token hush",
  "set-cookie": ["a=hush; Path=/", "b=hush"],
  "x-api-key": "hush",
};

test.each([
  "Authorization: Token hush",
  'proxy-authorization:  Digest username="a", response="hush"',
  "map[Accept:[*/*] Authorization:[Token hush] Cookie:[a=hush; b=hush]]",
  "sent bearer hush",
  'Cookie: a="hush"; b=hush',
  inspect(headers, { colors: true, breakLength: 20 }),
  inspect(new Map([["password", "hush"]]), { colors: true }),
  JSON.stringify({ message: inspect({ password: "hush" }, { colors: true }) }),
  JSON.stringify(JSON.stringify(headers)),
  "{'password': b'hush'}",
  "password   = hush",
  "CREATE ROLE a WITH ENCRYPTED PASSWORD 'it''s hush'",
  "create user a identified with mysql_native_password by 'hush'",
  "root:hush@1@tcp(db:3306)/app",
  "git clone https://hush@example.com/a.git",
  "Uid=a;Pwd=hush;",
  "UID=a;PWD={a;hush};",
  "requirepass hush",
  '"CONFIG" "SET" "masterauth" "hush"',
  "mysqldump -u root -phush app",
  "mysql -p'hush'",
  "redis-cli -h db -a hush ping",
  "curl -u me:hush http://db",
])("%j loses its secret, as text and in JSON", (text) => {
  expect(new Redactor([]).text(text)).not.toContain("hush");
  expect(new Redactor([]).json(JSON.stringify({ text }))).not.toContain("hush");
});

test("source code keeps its expressions, so that it still runs", () => {
  const source = [
    "const headers = { authorization: token, cookie: cookies.join(), pwd: env.PWD };",
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is source code.
    'fetch(`postgres://a:${password}@db`, { credentials: "include", authorization: `Bearer ${token}` });',
    'send({ authorization: "Bearer " + token });',
    "connect(password=password, token=os.environ['TOKEN'])",
  ].join("\n");
  expect(new Redactor([]).text(source, "source")).toBe(source);
});

test("different secrets in results stay different", () => {
  const text = JSON.stringify(["a", "b", "a"].map((token) => ({ token })));
  const tokens = JSON.parse(new Redactor([]).json(text, "results")).map(({ token }) => token);
  expect(tokens).toEqual(["[redacted-1]", "[redacted-2]", "[redacted-1]"]);
});

test.each([
  "PWD=/home/a, the bearer token is missing",
  "mysql -P3306 --port=1 postgres://app@db/x",
  "granted token=17 for key=3",
  "auth: off, http://n1:8080/a@b",
  "Basic authentication is disabled",
])("%s stays", (text) => expect(new Redactor([]).text(text)).toBe(text));

test("a known value is removed in each encoding and when it is cut short, but not within a word", () => {
  const value = 'long "value"/1234';
  const redactor = new Redactor([
    { name: "A", value },
    { name: "B", value: "post" },
  ]);
  for (const form of [value, encodeURIComponent(value), btoa(value), `${value.slice(0, 9)}…`])
    expect(redactor.text(`<${form}>`)).toMatch(/^<\[redacted\][=…]?>$/);
  expect(redactor.text("post postgres")).toBe("[redacted] postgres");
  expect([...redactor.names]).toEqual(["A", "B"]);
});

test("JSON keeps its keys and its long integers", () => {
  const redactor = new Redactor([{ name: "A", value: "value" }]);
  expect(redactor.json('{"value":["value",12345678901234567890],"token":7,"secret":"x"}')).toBe(
    '{"value":["[redacted]",12345678901234567890],"token":7,"secret":"[redacted]"}',
  );
});

test("commands and definitions give away their literal secrets, but not their expressions", () => {
  const valuesOf = (secrets) => [...new Set(secrets.map(({ value }) => value))].sort();
  expect(
    valuesOf(secretsInCommand(["db", "--password", "a b", "--token=c", "--auth", "-v"])),
  ).toEqual(["a b", "c"]);
  const source = `const password = "d"; run({ TOKEN: process.env.TOKEN ?? 'e', secret: password, command: ["db", "--requirepass", "f", "--token=g"] })`;
  expect(valuesOf(secretsInText(source, true))).toEqual(["d", "e", "f", "g"]);
});

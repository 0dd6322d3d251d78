import assert from "node:assert/strict";
import { connect, MARKUP } from "./data.mjs";

export const cluster = { SnapshotRetentionLimit: 1 };

const LITERAL = JSON.stringify(MARKUP);
const ORDER = '{"id":12345678901234567890,"total":1.10,"items":[{"sku":"A-17","gift":true}]}';

const details = (ui) => ui.page.getByRole("region", { name: "Key", exact: true });
const value = (ui) => details(ui).locator(".long-value pre");
const link = (ui, name) => details(ui).getByRole("link", { name, exact: true });

async function openKey(ui, name) {
  await ui.open(`/clusters/shop/keys?key=${encodeURIComponent(btoa(name))}`);
  await details(ui).getByRole("heading").waitFor();
}

async function find(ui, text) {
  await ui.fill({ "Find keys": text });
  await ui.page.keyboard.press("Enter");
}

/** Submits a dialog without inspecting it. */
async function submit(ui, button, fields = {}, scope = ui.page) {
  await ui.button(button, scope).click();
  await ui.fill(fields, ui.dialog);
  await ui.dialog.locator("button.primary").click();
  await ui.dialog.waitFor({ state: "detached" });
}

async function browseKeys(ui) {
  const python = await connect(ui, "shop");
  python(`
client.hset('demo:cart:' + ${LITERAL}, mapping={'note': ${LITERAL}, 'order': '${ORDER}'})
client.set(b'demo:\\xff\\0', b'line\\r\\n\\xfe\\\\n')
client.set('demo:order:1', '${ORDER}')
client.execute_command('JSON.SET', 'demo:order:2', '$', '${ORDER}')
client.zadd('demo:ranking', {'ann': 12, 'bob': 7.5})`);
  await ui.open("/clusters/shop/keys");
  await find(ui, "Customer");
  await ui.see(/^250 keys/);
  const names = await ui.page.locator(".key-list ul code").allTextContents();
  assert.deepEqual(names.slice(8, 12), ["8", "9", "10", "11"]);
  await find(ui, "demo:*");
  await ui.see(/^5 keys/);
  await ui.page.getByText(MARKUP.replace("\n", "\\n")).click();
  assert.equal(await ui.row("note").locator("pre").last().textContent(), MARKUP);
  await ui.see('"id": 12345678901234567890,', ui.row("order"));
  await ui.capture("keys");
  await ui.fill({ Type: "ReJSON-RL" });
  await ui.see(/^1 key /);
  await ui.page.getByRole("button", { name: "demo:order:2" }).click();
  await ui.see('"total": 1.10,', value(ui));
  await ui.capture("keys-json");
}

async function editKeys(ui) {
  const python = await connect(ui, "shop");
  await openKey(ui, "demo:\xff\0");
  await ui.see("line\\r\\n\\xfe", value(ui));
  await submit(ui, "Edit");
  assert.equal(python("print(client.get(b'demo:\\xff\\0').hex())"), "6c696e650d0afe5c6e");

  await ui.submitDialog("Create key", { Name: "demo:new", Type: "hash", Field: "a", Value: "1" });
  await submit(ui, "Edit", { Value: "één" }, ui.row("Edit"));
  await ui.row("één").waitFor();
  await submit(ui, "Set expiry", { "Expires in seconds": "7300" });
  await ui.see("expires in 2 hours");
  await submit(ui, "Rename", { "New name": "demo:renamed" });
  await ui.see("demo:renamed", details(ui));
  await ui.row("één").waitFor();
  await submit(ui, "Delete key");
  await ui.see("This key does not exist");
  assert.equal(python("print(client.exists('demo:new', 'demo:renamed'))"), "0");
}

async function restoreKey(ui) {
  const python = await connect(ui, "shop");
  python(`client.set('demo:order:1', ${LITERAL})`);
  await openKey(ui, "demo:order:1");
  await link(ui, "History").click();
  await ui.row("injected").waitFor();
  await ui.capture("keys-history");
  await ui.button("Before", ui.row("injected")).click();
  await ui.see("12345678901234567890", ui.dialog);
  await ui.capture("keys-past");
  await ui.button("Restore this value").click();
  await ui.dialog.waitFor({ state: "detached" });
  await ui.see("12345678901234567890", value(ui));
  assert.equal(python("print(client.get('demo:order:1').decode())"), ORDER);
}

async function viewSeries(ui) {
  const python = await connect(ui, "shop");
  python(`
import math
run = client.execute_command
run('TS.CREATE', 'types:{t}raw', 'RETENTION', 86400000, 'LABELS', 'room', ${LITERAL})
run('TS.CREATE', 'types:{t}hourly')
run('TS.CREATERULE', 'types:{t}raw', 'types:{t}hourly', 'AGGREGATION', 'avg', 3600000)
value = lambda i: 'nan' if 900 <= i < 1000 else round(8 * math.sin(i / 300) + i % 7 / 3, 1)
run('TS.MADD', *(word for i in range(3000) for word in ('types:{t}raw', 1760000000000 + 10000 * i, value(i))))
run('TS.CREATE', 'types:empty')
run('TS.ADD', 'types:nan', 1, 'nan')
run('TS.ADD', 'types:last', 2 ** 63 - 1, '1e300')`);
  const plot = details(ui).getByRole("img", { name: "Samples over time" });
  await openKey(ui, "types:{t}raw");
  await ui.see("Each point is a bucket of about 59 seconds");
  await ui.see("3,000 samples");
  await ui.see("86400000 ms");
  await ui.see("AVG", ui.row("types:{t}hourly"));
  assert.equal(await ui.row("room").locator("pre").last().textContent(), MARKUP);
  await ui.capture("keys-series");
  await plot.scrollIntoViewIfNeeded();
  const box = await plot.boundingBox();
  await ui.page.mouse.move(box.x + 0.7 * box.width, box.y + 50);
  await ui.page.mouse.down();
  await ui.page.mouse.move(box.x + 0.8 * box.width, box.y + 50, { steps: 3 });
  await ui.page.mouse.up();
  await ui.see("Each point is a sample");
  await ui.button("Earlier").waitFor();
  await ui.button("Reset").click();
  await ui.see("Each point is a bucket");
  for (const [name, text] of [
    ["types:empty", "No samples"],
    ["types:nan", "Only NaN"],
    ["types:last", "1.00000e+300"],
  ]) {
    await openKey(ui, name);
    await ui.see(text, details(ui));
  }
  python("client.delete(*client.scan_iter('types:*', count=1000))");
}

async function viewOtherTypes(ui) {
  await ui.api("RunCommands", {
    ClusterName: "shop",
    Commands: `CF.ADD types:cuckoo a
CMS.INITBYDIM types:counts 20 3
TOPK.RESERVE types:top 3
TOPK.ADD types:top ${LITERAL}
TDIGEST.CREATE types:digest
TDIGEST.ADD types:digest 1 2 3
VADD types:vectors VALUES 4 1 0.5 0 0 ${LITERAL} SETATTR '{"year":1979}'
ARSET types:array 18446744073709551614 ${LITERAL}`,
  });
  await ui.open("/clusters/shop/keys");
  await find(ui, "types:*");
  for (const [label, name, text] of [
    ["cuckoo filter", "types:cuckoo", "Number of buckets"],
    ["count-min sketch", "types:counts", "width"],
    ["top-k", "types:top", "injected"],
    ["t-digest", "types:digest", "0.999"],
    ["vector set", "types:vectors", "1979"],
    ["array", "types:array", "18446744073709551614"],
  ]) {
    await ui.fill({ Type: { label } });
    await ui.see(/^1 key /);
    await ui.page.getByRole("button", { name }).click();
    await ui.row(text).waitFor();
    await ui.checkMarkup(name);
  }
  await submit(ui, "Edit", { Element: "edited" }, ui.row("injected"));
  await ui.row("edited").waitFor();
  await link(ui, "History").click();
  await ui.button("Before", ui.row("edited")).click();
  await ui.see("18446744073709551614", ui.dialog.getByRole("row").filter({ hasText: "injected" }));
  await ui.page.keyboard.press("Escape");
  const python = await connect(ui, "shop");
  python("client.delete(*client.scan_iter('types:*', count=1000))");
}

async function runCommands(ui) {
  const replies = ui.page.getByRole("log");
  await ui.open("/clusters/shop/commands");
  for (const [command, reply] of [
    [`ECHO ${LITERAL}`, /^<b id="injected">/],
    ["MULTI\nZINCRBY demo:ranking 1 bob\nZRANGE demo:ranking 0 -1\nEXEC", '1) "8.5"'],
    ["ACL DELUSER engram_admin", "in a managed cluster"],
    ["SUBSCRIBE news", "Use redis-cli"],
  ]) {
    await ui.fill({ Command: command });
    await ui.page.keyboard.press("Enter");
    await ui.see(reply, replies);
  }
  await ui.page.keyboard.press("ArrowUp");
  assert.equal(await ui.page.getByLabel("Command", { exact: true }).inputValue(), "SUBSCRIBE news");
  await ui.capture("commands");
}

async function queryIndex(ui) {
  const python = await connect(ui, "shop");
  const run = (Commands) => ui.api("RunCommands", { ClusterName: "shop", Commands });
  python(`
for i in range(25): client.hset(f'demo:item:{i}', mapping={'name': 'Running shoes ' + ${LITERAL}, 'price': i})
client.hset('demo:item:' + ${LITERAL}, 'price', 'free')`);
  await run("FT.CREATE items PREFIX 1 demo:item: SCHEMA name TEXT price NUMERIC SORTABLE");
  await ui.open("/clusters/shop/search");
  await ui.see("ready", ui.row("items"));
  await ui.fill({ Query: `@missing:x ${MARKUP}` });
  await ui.button("Run").click();
  await ui.see("missing", ui.page.getByRole("alert"));
  await ui.fill({ Query: "run", Options: "SORTBY price" });
  await ui.button("Run").click();
  await ui.button("Next").click();
  await ui.see("25 documents · 21 to 25 shown");
  await ui.capture("search");
  await ui.page.getByRole("link", { name: "demo:item:24" }).click();
  await ui.see("Running shoes", details(ui));
  await run("FT.DROPINDEX items");
  python("client.delete(*client.scan_iter('demo:*', count=1000))");
}

async function readJsonHits(ui) {
  const python = await connect(ui, "shop");
  const run = (Commands) => ui.api("RunCommands", { ClusterName: "shop", Commands });
  python(`
import json
for i in range(8): client.execute_command('JSON.SET', f'demo:book:{i}', '$', json.dumps(
    {'title': f'Volume {i}' + ' of many' * 3 * i, 'tags': ['new', 'cheap'], 'sizes': list(range(12)), 'note': ${LITERAL}}))`);
  await run(`FT.CREATE authors PREFIX 1 demo:author: SCHEMA name TEXT
FT.CREATE books ON JSON PREFIX 1 demo:book: SCHEMA $.title AS title TEXT $.tags[*] AS tags TAG`);
  await ui.open("/clusters/shop/search");
  await ui.page.getByRole("link", { name: "books" }).click();
  await ui.see("books", ui.page.locator("[aria-current=true]"));
  await ui.button("Run").click();
  await ui.see(/^Volume 0$/, ui.row("demo:book:0"));
  await ui.see(/^new$/, ui.row("demo:book:0"));
  await ui.see(/…$/, ui.row("demo:book:7"));
  await ui.capture("search-json");
  await ui.button("Show all", ui.row("demo:book:7")).click();
  await ui.see("injected", ui.dialog);
  await ui.capture("dialog-hit");
  await ui.page.keyboard.press("Escape");
  await ui.fill({ Mode: "Aggregate", Options: "GROUPBY 0 REDUCE COUNT 0 AS total" });
  await ui.button("Run").click();
  await ui.see(/^8$/, ui.page.locator("[data-heading='@total']"));
  await run("FT.DROPINDEX authors\nFT.DROPINDEX books");
  python("client.delete(*client.scan_iter('demo:*', count=1000))");
}

/** Calls a command with batches of two million keys. Each batch has one slot. */
const inBatches = (python, command, suffix) =>
  python(`
for batch in range(500):
    client.eval("""local words = {}
      for i = 1, 4000 do words[#words + 1] = KEYS[1] .. i ${suffix} end
      redis.call('${command}', unpack(words, 1, #words / 2))
      redis.call('${command}', unpack(words, #words / 2 + 1))""", 1, 'm:{%d}:' % batch)`);

async function browseLargeData(ui) {
  const python = await connect(ui, "shop");
  inBatches(python, "MSET", "words[#words + 1] = '1'");
  python("client.set('m:large', '€' * 7_000_000 + 'end')");
  await ui.open("/clusters/shop/keys");
  await ui.button("Scan more").waitFor();
  const status = ui.page.getByText(/keys so far · 2,00\d,\d{3} in total/);
  const before = await status.innerText();
  await ui.button("Scan more").click();
  await status.filter({ hasNotText: before }).waitFor();
  assert((await ui.page.locator(".key-list li").count()) < 500, "the list is not bounded");
  await openKey(ui, "m:large");
  await ui.see("Part 1 of 81 of 20 MiB");
  assert.equal(await ui.button("Edit").count(), 0);
  await ui.button("Last").click();
  await ui.see("Part 81 of 81");
  assert.match(await value(ui).textContent(), /^€+end$/);
  await ui.capture("keys-large");
  await find(ui, "m:large");
  await ui.see(/^1 key · 2,00/);
  inBatches(python, "DEL", "");
  python("client.delete('m:large')");
}

async function useAnotherDatabase(ui) {
  await ui.open("/clusters/shop/commands");
  await ui.fill({ Database: "1", Command: "RPUSH mail-queue job" });
  await ui.button("Run").click();
  await ui.see("· database 1");
  await ui.capture("commands-database");
  await ui.open("/clusters/shop/keys");
  await find(ui, "mail-queue");
  await ui.see("No keys match in database 0");
  await ui.capture("keys-other-databases");
  await ui.page.getByRole("link", { name: "Database 1 has 1 key" }).click();
  await ui.page.getByRole("button", { name: "mail-queue" }).click();
  await ui.see("job", details(ui));
  await ui.capture("keys-database");
  await submit(ui, "Delete key");
  await ui.see("This key does not exist in database 1");
}

export const steps = [
  browseKeys,
  editKeys,
  restoreKey,
  viewSeries,
  viewOtherTypes,
  runCommands,
  useAnotherDatabase,
  queryIndex,
  readJsonHits,
  browseLargeData,
];

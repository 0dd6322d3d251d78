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
  await ui.row("Running shoes").waitFor();
  await run("FT.DROPINDEX items");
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

export const steps = [browseKeys, editKeys, restoreKey, runCommands, queryIndex, browseLargeData];

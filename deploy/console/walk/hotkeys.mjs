import assert from "node:assert/strict";
import { connect, MARKUP } from "./data.mjs";

const HOT = "hot:product:7";
const BIG = "hot:orders";
const ODD = `b"hot:\\xff" + ${JSON.stringify(MARKUP)}.encode()`;

const card = (ui, name) => ui.page.getByRole("region", { name, exact: true });
const firstRow = (ui, name) => card(ui, name).getByRole("row").nth(1);

async function findHotAndBiggestKey(ui) {
  const python = await connect(ui, "shop");
  python(`
client.set("${HOT}", "x" * 2000)
client.set(${ODD}, "y" * 300_000)
client.hset("${BIG}", mapping={f"order:{n}": "z" * 200 for n in range(5000)})`);
  await ui.open("/clusters/shop/hot-keys");
  await ui.fill({ Duration: "60" });
  await ui.button("Start tracking").click();
  await ui.button("Stop tracking").waitFor();
  const slot = python(`
for n in range(6000):
    client.get("${HOT}")
    if n % 20 == 0: client.get(f"customer:{n % 130}")
client.get(${ODD})
print(client.keyslot("${HOT}"))`);
  await ui.button("Stop tracking").click();
  await ui.see("finished");
  await ui.see(HOT, firstRow(ui, "Hot keys by CPU time"));
  await ui.see(HOT, firstRow(ui, "Hot keys by traffic"));
  await ui.see(slot, firstRow(ui, "Busiest slots"));
  await ui.see('hot:\\xff<b id="injected">', card(ui, "Hot keys by traffic"));

  await ui.button("Find the largest keys").click();
  assert.match(await firstRow(ui, "Largest keys").innerText(), /hot:orders\s+hash.*MiB/s);
  await ui.see(python(`print(client.keyslot("${BIG}"))`), firstRow(ui, "Fullest slots"));
  await ui.capture("hot-keys");

  await card(ui, "Largest keys").getByRole("link", { name: "injected" }).click();
  await ui.see("yyyyyyyy");
  python(`for key in ["${HOT}", "${BIG}", ${ODD}]: client.delete(key)`);
}

export const steps = [findHotAndBiggestKey];

import assert from "node:assert/strict";
import { connect, MARKUP } from "./data.mjs";

const LITERAL = JSON.stringify(MARKUP);
const ONE_LINE = MARKUP.replace("\n", "\\n");

export async function viewSlowLog(ui) {
  const python = await connect(ui, "shop");
  python(`client.eval('for i = 1, 1e7 do end', 1, ${LITERAL})`);
  await ui.open("/clusters/shop/slow-log");
  await ui.see(ONE_LINE, ui.row("1e7"));
  await ui.capture("slow-log");
}

export async function editSettings(ui) {
  await ui.open("/clusters/shop/settings");
  await ui.see("7 days");
  assert.equal(await ui.page.getByRole("definition").first().textContent(), MARKUP);
  assert.deepEqual(await ui.page.getByRole("cell").allTextContents(), [MARKUP, MARKUP]);
  await ui.capture("settings");
  await ui.submitDialog("Edit tags", { "Tag key": "team" });
  await ui.see("team");
  assert.deepEqual(await ui.page.getByRole("cell").allTextContents(), ["team", MARKUP]);
  await ui.submitDialog("Edit settings", {
    Description: "Customers and carts",
    "Type shop to confirm": "shop",
  });
  await ui.see("Customers and carts");
  await ui.see("sg-local");
  await ui.awaitStatus();
}

export async function viewOverview(ui) {
  await ui.open("/clusters/shop");
  await ui.page.reload();
  await ui.see("one machine");
  await ui.see("9 of 9 voters online");
  const verdict = ui.page.getByRole("region", { name: "Verdict" });
  await ui.see(/(second|minute)s? ago/, verdict.getByRole("definition").nth(1));
  await ui.capture("overview");
}

export async function viewActivity(ui) {
  for (const [page, text] of [
    ["updates", "All clusters are up to date"],
    ["events", "FailoverComplete"],
    ["audit", "UploadRdb"],
  ]) {
    await ui.open(`/${page}`);
    await ui.see(text);
    await ui.capture(page);
  }
  assert.doesNotMatch(await ui.page.content(), /a-long-password/);
}

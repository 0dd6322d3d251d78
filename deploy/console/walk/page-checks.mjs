// What every page must satisfy in every view. Each check returns its findings as text.
import assert from "node:assert/strict";
import axe from "axe-core";

export const DESKTOP = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 800 };

/** The later views repeat only the axe rules that depend on colours or on the width. */
export const VIEWS = [
  { suffix: "", colorScheme: "light", size: DESKTOP },
  { suffix: "-dark", colorScheme: "dark", size: DESKTOP, rules: ["color-contrast"] },
  { suffix: "-phone", colorScheme: "light", size: PHONE, rules: ["scrollable-region-focusable"] },
];

export async function showView(page, { colorScheme, size }) {
  await page.emulateMedia({ colorScheme });
  await page.setViewportSize(size);
  // Charts follow their container's size in the next frame.
  await page.evaluate(
    "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))",
  );
}

export async function findInaccessible(page, rules) {
  // A script element would violate the Content-Security-Policy.
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe.source);
  const { violations } = await page.evaluate((options) => globalThis.axe.run(options), {
    preload: false,
    resultTypes: ["violations"],
    ...(rules && { runOnly: rules }),
  });
  return violations
    .filter(({ impact }) => ["serious", "critical"].includes(impact))
    .map(
      ({ id, nodes }) =>
        `${id} in ${nodes.length} elements, such as ${nodes[0].html.slice(0, 160)}: ` +
        nodes[0].failureSummary.replace(/\s+/g, " ").slice(0, 240),
    );
}

export const findOverflow = (page) =>
  page
    .locator("html, dialog")
    .evaluateAll((boxes) =>
      boxes
        .filter((box) => box.scrollWidth > box.clientWidth)
        .map((box) => `<${box.localName}> is ${box.scrollWidth - box.clientWidth} px too wide`),
    );

/** Looks for the element of data.mjs's MARKUP. */
export const findMarkup = async (page) =>
  (await page.locator("#injected").count()) > 0 ? ["text was rendered as markup"] : [];

/** The console says shard-1 where the API says shard 0001. */
export const findApiShardNames = async (page) =>
  ((await page.locator("body").innerText()).match(/\bshards? 0\d{3}\b/gi) ?? []).map(
    (name) => `"${name}" is the API's name`,
  );

/** A step that shows that each check can fail. */
export async function detectPlantedFaults(ui) {
  await ui.open("/");
  await ui.page.locator("body").evaluate((body) => {
    const nameless = body.appendChild(body.ownerDocument.createElement("button"));
    nameless.id = "injected";
    nameless.style.width = "2000px";
    body.append("Shard 0001");
  });
  assert.match(String(await findInaccessible(ui.page)), /button-name/);
  assert.match(String(await findOverflow(ui.page)), /too wide/);
  assert.match(String(await findMarkup(ui.page)), /markup/);
  assert.match(String(await findApiShardNames(ui.page)), /Shard 0001/);
  await ui.page.reload();
}

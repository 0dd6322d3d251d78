// Walks through the console in Chromium. ConsoleWalkIT starts it against `engram serve`.
import { Browser } from "./browser.mjs";
import { stepsOfParts } from "./parts.mjs";

/** Most steps do not depend on the one before them, so a run continues after a failure. */
const MAX_FAILURES = process.env.PARTS ? 1 : 4;

const { CONSOLE_URL, PARTS, SCREENSHOTS, SAVE_VIEWS } = process.env;
const steps = PARTS ? await stepsOfParts(PARTS.split(",")) : (await import("./steps.mjs")).steps;
const ui = await Browser.launch(CONSOLE_URL, SCREENSHOTS, SAVE_VIEWS === "true");
let failures = 0;
try {
  for (const step of steps) {
    console.log(`${Math.round(process.uptime())} s: ${step.name}`);
    try {
      await step(ui);
      await ui.checkMarkup(step.name);
    } catch (error) {
      console.log(`FAILURE ${step.name}: ${error.stack}`);
      console.log((await ui.page.locator("body").innerText()).slice(0, 3000));
      await ui.screenshot(`failure-${step.name}`);
      if (++failures === MAX_FAILURES) break;
      await ui.page.reload();
    }
  }
} finally {
  await ui.close();
}
console.log(
  `${Math.round(process.uptime())} s: done, with ${failures} failures and ${ui.findings} findings`,
);
process.exit(failures + ui.findings > 0 ? 1 : 0);

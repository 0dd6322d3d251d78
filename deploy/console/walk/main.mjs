// Walks through the console in Chromium. ConsoleWalkIT starts it against `engram serve`.
import { Browser } from "./browser.mjs";
import { stepsOfParts } from "./parts.mjs";

const { CONSOLE_URL, PARTS, SCREENSHOTS, SAVE_VIEWS } = process.env;
const steps = PARTS ? await stepsOfParts(PARTS.split(",")) : (await import("./steps.mjs")).steps;
const ui = await Browser.launch(CONSOLE_URL, SCREENSHOTS, SAVE_VIEWS === "true");
try {
  for (const step of steps) {
    console.log(`${Math.round(process.uptime())} s: ${step.name}`);
    await step(ui);
    await ui.checkMarkup(step.name);
  }
} catch (error) {
  await ui.screenshot("failure");
  console.log((await ui.page.locator("body").innerText()).slice(0, 3000));
  throw error;
} finally {
  await ui.close();
}
console.log(`${Math.round(process.uptime())} s: done, with ${ui.findings} findings`);
process.exit(ui.findings > 0 ? 1 : 0);

import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { chromium } from "playwright-core";
import {
  DESKTOP,
  findApiShardNames,
  findInaccessible,
  findMarkup,
  findOverflow,
  showView,
  VIEWS,
} from "./page-checks.mjs";

export const OPERATION_TIMEOUT_MS = 180_000;

/** Drives the console by roles and labels, and records what must never happen. */
export class Browser {
  findings = 0;
  /** Where a step may send the browser, besides the console. */
  otherOrigins = [];

  static async launch(url, screenshots, saveViews) {
    const executablePath = execSync("command -v chromium", { encoding: "utf8" }).trim();
    const browser = await chromium.launch({
      executablePath,
      args: ["--disable-gpu", "--disable-quic"],
    });
    const page = await browser.newPage({
      viewport: DESKTOP,
      locale: "en-US",
      timezoneId: "Europe/Berlin",
      reducedMotion: "reduce",
      permissions: ["clipboard-read", "clipboard-write"],
    });
    return new Browser(page, url, screenshots, saveViews);
  }

  constructor(page, url, screenshots, saveViews) {
    Object.assign(this, { page, url, screenshots, saveViews, dialog: page.getByRole("dialog") });
    page.on("pageerror", (error) => this.#report("page error", [error.stack]));
    page.on("request", (request) => {
      if (![url, ...this.otherOrigins].includes(new URL(request.url()).origin))
        this.#report("outside request", [request.url()]);
    });
    page.on("console", (message) => {
      if (message.text().includes("Content Security Policy"))
        this.#report("console", [message.text()]);
    });
  }

  /** A finding fails the walk only at its end, so that one run shows all of them. */
  #report(place, findings) {
    this.findings += findings.length;
    for (const finding of findings) console.log(`FINDING ${place}: ${finding}`);
  }

  async checkMarkup(place) {
    this.#report(place, await findMarkup(this.page));
  }

  /** Calls an action with the browser's session. */
  async api(action, input = {}) {
    const { Token } = JSON.parse(await this.page.evaluate("localStorage['engram.session']"));
    const response = await this.page.request.post(`${this.url}/console/api/${action}`, {
      headers: { "X-Engram-Token": Token },
      data: input,
    });
    assert(response.ok(), `${action}: ${await response.text()}`);
    return response.json();
  }

  open(path) {
    return this.page.goto(`${this.url}/#${path}`);
  }

  async openCluster(name) {
    await this.open(`/clusters/${name}`);
    await this.page.getByRole("heading", { name, exact: true }).waitFor();
  }

  button(name, scope = this.page) {
    return scope.getByRole("button", { name, exact: true });
  }

  row(hasText) {
    return this.page.getByRole("row").filter({ hasText });
  }

  see(text, scope = this.page) {
    return scope.getByText(text).first().waitFor();
  }

  /** Fills fields by their labels. The value true checks a box. */
  async fill(fields, scope = this.page) {
    for (const [label, value] of Object.entries(fields)) {
      const field = scope.getByLabel(label, { exact: true });
      if (value === true) await field.check();
      else if (await field.evaluate((element) => element.matches("select")))
        await field.selectOption(value);
      else await field.fill(value);
    }
  }

  /** Opens a dialog with a button, fills it, submits it and waits until it closes. */
  async submitDialog(button, fields, scope = this.page) {
    await this.button(button, scope).click();
    await this.fill(fields, this.dialog);
    await this.capture(`dialog-${button.replaceAll(" ", "-")}`);
    await this.dialog.locator("button.primary").click();
    await this.dialog.waitFor({ state: "detached" });
  }

  /** Waits until the open cluster has no running operation, then checks its status. */
  async awaitStatus(expected = "available") {
    const badge = this.page.locator("h1 + .badge");
    await badge.filter({ hasText: /available|failed/ }).waitFor({ timeout: OPERATION_TIMEOUT_MS });
    assert.equal(await badge.innerText(), expected);
  }

  async screenshot(name) {
    const fullPage = (await this.dialog.count()) === 0;
    if (fullPage) await this.page.evaluate("scrollTo(0, 0)");
    await this.page.screenshot({ path: `${this.screenshots}/${name}.png`, fullPage });
  }

  /** Checks the loaded page in every view, and saves screenshots if they were asked for. */
  async capture(name) {
    await this.page.getByRole("status", { name: "Loading" }).first().waitFor({ state: "detached" });
    await this.checkMarkup(name);
    this.#report(name, await findApiShardNames(this.page));
    for (const view of VIEWS) {
      await showView(this.page, view);
      if (this.saveViews) await this.screenshot(name + view.suffix);
      this.#report(name + view.suffix, [
        ...(await findOverflow(this.page)),
        ...(await findInaccessible(this.page, view.rules)),
      ]);
    }
    await showView(this.page, VIEWS[0]);
  }

  close() {
    return this.page.context().browser().close();
  }
}

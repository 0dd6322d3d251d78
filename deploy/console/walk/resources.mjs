import { MARKUP, PASSWORD } from "./data.mjs";

export async function createUserAndAcl(ui) {
  await ui.open("/users");
  await ui.submitDialog("Create user", {
    Name: "app",
    Password: PASSWORD,
    "Access string": "on ~* +get",
  });
  await ui.submitDialog("Edit", { "Access string": "on ~* &* +@all" }, ui.row("+get"));
  await ui.submitDialog("Create ACL", { Name: "shop-users", app: true });
  await ui.capture("users");
}

export async function createParameters(ui) {
  await ui.open("/parameters");
  await ui.submitDialog("Create parameter group", {
    Name: "tuned",
    Family: "memorydb_redis7",
    Description: MARKUP,
  });
  await ui.see(MARKUP);
  await ui.capture("parameter-groups");
  await ui.page.getByRole("link", { name: "tuned" }).click();
  await ui.fill({ Filter: "slowlog" });
  await ui.submitDialog("Edit", { Value: "5000" }, ui.row("slowlog-log-slower-than"));
  await ui.see("5000");
  await ui.capture("parameters");
}

export async function createNetworkAndKey(ui) {
  await ui.open("/network");
  await ui.submitDialog("Create allow list", {
    Name: "sg-local",
    Addresses: "127.0.0.0/8\n::1/128",
    Description: MARKUP,
  });
  await ui.submitDialog("Create subnet group", {
    Name: "racks",
    Subnets: "rack-1, rack-2, rack-3",
  });
  await ui.see(MARKUP);
  await ui.capture("network");
  await ui.submitDialog("Delete", { "Type racks to confirm": "racks" }, ui.row("racks"));
  await ui.row("racks").waitFor({ state: "detached" });
  await ui.open("/credentials");
  await ui.submitDialog("Create backup key", { Name: "vault" });
}

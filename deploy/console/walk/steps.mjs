import * as autoscaling from "./autoscaling.mjs";
import * as forms from "./forms.mjs";
import * as hotkeys from "./hotkeys.mjs";
import * as inspection from "./inspection.mjs";
import * as keys from "./keys.mjs";
import * as lifecycle from "./lifecycle.mjs";
import * as outage from "./outage.mjs";
import { detectPlantedFaults } from "./page-checks.mjs";
import * as regions from "./regions.mjs";
import * as resources from "./resources.mjs";
import * as session from "./session.mjs";
import * as sso from "./sso.mjs";

/** Each step builds on the ones before it. */
export const steps = [
  detectPlantedFaults,
  session.signInWithKeyboard,
  resources.createUserAndAcl,
  resources.createParameters,
  resources.createNetworkAndKey,
  lifecycle.createCluster,
  lifecycle.addCustomers,
  ...keys.steps,
  ...regions.steps,
  inspection.viewSlowLog,
  ...hotkeys.steps,
  ...outage.steps,
  inspection.editSettings,
  lifecycle.failOver,
  lifecycle.scaleOut,
  lifecycle.takeSnapshot,
  inspection.viewOverview,
  session.loseConnection,
  session.useReadOnlyKey,
  lifecycle.restoreToTime,
  lifecycle.deleteAndRestore,
  lifecycle.uploadRdb,
  lifecycle.switchTieringOn,
  lifecycle.uploadBadRdb,
  inspection.viewActivity,
  ...forms.steps,
  ...autoscaling.steps,
  ...sso.steps,
];

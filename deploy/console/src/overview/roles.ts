import type { Member } from "../api/types";

const ROLES = {
  primary: "Primary",
  replica: "Replica",
  "log-voter": "Log voter",
  snapshotter: "Snapshotter",
};

/** A data node that is down is neither a primary nor a replica. */
export function describeRole({ Role, Online, Restart }: Member) {
  if (Online) return ROLES[Role];
  return `${Role === "replica" ? "Data node" : ROLES[Role]}, ${Restart?.Stage ? "restarting" : "offline"}`;
}

export const toneOfMember = ({ Online, Restart }: Member) =>
  Online ? "good" : Restart?.Stage ? "warning" : "bad";

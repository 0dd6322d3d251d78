import { perform } from "../api/client";
import type { FormValues } from "../forms/FormValues";
import { readUser } from "../users/UserFields";

export const OPEN_ACL = "open-access";
const MAX_ACL_CHARS = 40;

/** Returns the name, or the first of name-2, name-3 and so on that is not taken. */
export function freeName(name: string, taken: string[]) {
  let candidate = name;
  for (let number = 2; taken.some((each) => each.toLowerCase() === candidate); number++)
    candidate = `${name.slice(0, MAX_ACL_CHARS - `-${number}`.length)}-${number}`;
  return candidate;
}

/**
 * Runs `create` with the ACL of LoginFields. A new user and its ACL are created first, and deleted
 * again if a later step fails, so that the corrected form can be submitted again.
 */
export async function withLogin<T>(
  values: FormValues,
  acls: string[],
  create: (ACLName: string) => Promise<T>,
) {
  const UserName = values.text("UserName");
  if (!UserName) return create(values.text("ACLName"));
  const ACLName = freeName(values.text("ClusterName").toLowerCase(), acls);
  await perform("CreateUser", readUser(values));
  const undo: [action: string, input: object][] = [["DeleteUser", { UserName }]];
  try {
    await perform("CreateACL", { ACLName, UserNames: [UserName] });
    undo.unshift(["DeleteACL", { ACLName }]);
    return await create(ACLName);
  } catch (error) {
    try {
      // If only the response was lost, the cluster has the ACL. Its refusal then keeps the user.
      for (const [action, input] of undo) await perform(action, input);
    } catch {
      const reason = error instanceof Error ? error.message : String(error);
      throw new Error(`${reason} The new user ${UserName} remains, under Users and ACLs.`);
    }
    throw error;
  }
}

import { useState } from "react";
import { useList } from "../api/queries";
import type { AccessKey } from "../api/types";
import { Choices } from "../forms/Choices";
import type { FormValues } from "../forms/FormValues";
import { CheckList, DescriptionInput } from "../forms/fields";
import { Boundary } from "../ui/Boundary";

const ROLES = [
  { value: "read-only", title: "Read-only", detail: "Sees settings and metrics, but no data." },
  { value: "login", title: "Login", detail: "For an application: only logs in to clusters." },
  { value: "administrator", title: "Administrator", detail: "Can change and delete everything." },
] as const;

export function AccessKeyFields() {
  const [role, setRole] = useState<AccessKey["Role"]>("read-only");
  return (
    <>
      <Choices label="Role" options={ROLES} value={role} onChange={setRole} />
      <input type="hidden" name="Role" value={role} />
      {role === "login" && (
        <Boundary>
          <LoginScopeFields />
        </Boundary>
      )}
      <DescriptionInput />
    </>
  );
}

/** The clusters and users of a login key. */
export function LoginScopeFields(scope: { clusterNames?: string[]; userNames?: string[] }) {
  const clusters = useList("Clusters").filter((cluster) => cluster.TLSEnabled);
  const users = useList("Users").filter((user) => user.Authentication.Type === "iam");
  return (
    <div className="fields">
      <CheckList
        label="Clusters"
        name="ClusterNames"
        options={clusters.map((cluster) => cluster.Name)}
        selected={scope.clusterNames}
        hint={clusters.length === 0 && "Create a cluster with TLS first."}
      />
      <CheckList
        label="Users"
        name="UserNames"
        options={users.map((user) => user.Name)}
        selected={scope.userNames}
        hint={users.length === 0 && "Create a user that logs in with a signed token first."}
      />
    </div>
  );
}

export function readLoginScope(values: FormValues) {
  const scope = { ClusterNames: values.all("ClusterNames"), UserNames: values.all("UserNames") };
  if (scope.ClusterNames.length === 0 || scope.UserNames.length === 0)
    throw new Error("Choose at least one cluster and one user.");
  return scope;
}

export const readAccessKey = (values: FormValues) => ({
  ...values.filled("Role", "Description"),
  ...(values.text("Role") === "login" && readLoginScope(values)),
});

import { useState } from "react";
import { useList } from "../api/queries";
import { Choices } from "../forms/Choices";
import { NameInput, Select } from "../forms/fields";
import { Notice } from "../ui/Notice";
import { UserFields } from "../users/UserFields";
import { OPEN_ACL, freeName } from "./login";

const LOGINS = [
  { value: "new", title: "New user", detail: "Also creates an ACL for the cluster." },
  { value: "existing", title: "Existing ACL", detail: "Its users can log in." },
  { value: "open", title: "No login", detail: "For trying things out." },
] as const;

export function LoginFields({ initialAcl }: { initialAcl?: string }) {
  const users = useList("Users").map((user) => user.Name);
  const acls = useList("ACLs")
    .map((acl) => acl.Name)
    .filter((name) => name !== OPEN_ACL);
  const [login, setLogin] = useState<(typeof LOGINS)[number]["value"]>(
    initialAcl === OPEN_ACL ? "open" : acls.includes(initialAcl ?? "") ? "existing" : "new",
  );
  const [proposal] = useState(freeName("app", users));
  return (
    <>
      <Choices label="Login" options={LOGINS} value={login} onChange={setLogin} />
      {login === "new" && (
        <div className="fields pairs">
          <NameInput label="User name" name="UserName" defaultValue={proposal} taken={users} />
          <UserFields />
        </div>
      )}
      {login === "existing" && (
        <Select
          label="ACL"
          name="ACLName"
          required
          blank={acls.length > 0 ? "Choose an ACL" : "There are no ACLs"}
          options={acls}
          defaultValue={initialAcl}
        />
      )}
      {login === "open" && (
        <>
          <input type="hidden" name="ACLName" value={OPEN_ACL} />
          <Notice tone="warning">Anyone who can connect can read and change all data.</Notice>
        </>
      )}
    </>
  );
}

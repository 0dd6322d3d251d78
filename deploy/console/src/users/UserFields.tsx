import { useState } from "react";
import type { User } from "../api/types";
import { type FormValues, nonEmpty } from "../forms/FormValues";
import { Input, Select } from "../forms/fields";
import { PASSWORD_RULES, PasswordInput } from "./PasswordInput";

export function UserFields({ user }: { user?: User }) {
  const [type, setType] = useState(user ? "" : "password");
  return (
    <>
      <Select
        label="Authentication"
        name="Type"
        blank={user && "Unchanged"}
        options={[
          ["password", "Password"],
          ["iam", "Signed 15-minute token (iam)"],
        ]}
        value={type}
        onChange={(event) => setType(event.target.value)}
      />
      {type === "password" && <PasswordInput />}
      {type === "password" && user && (
        <Input
          label="Previous password, to keep it working"
          placeholder="Optional"
          hint="For a rotation: both passwords work until you save the user with only one."
          {...PASSWORD_RULES}
        />
      )}
      <Input
        label="Access string"
        name="AccessString"
        required
        defaultValue={user?.AccessString ?? "on ~* &* +@all"}
        hint="Redis ACL rules. For example, “on ~cart:* +@read” can only read carts."
      />
    </>
  );
}

export function readUser(values: FormValues) {
  const Type = values.text("Type");
  return {
    ...values.filled("UserName", "AccessString"),
    AuthenticationMode: Type
      ? { Type, Passwords: nonEmpty(values.all("Passwords").filter(Boolean)) }
      : undefined,
  };
}

import { useState } from "react";
import { Input } from "../forms/fields";
import { CopyButton } from "../ui/Copyable";

const randomPassword = () =>
  Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) =>
    byte.toString(16).padStart(2, "0"),
  ).join("");

export const PASSWORD_RULES = {
  name: "Passwords",
  type: "password",
  autoComplete: "new-password",
  pattern: ".{16,128}",
  title: "A password has 16 to 128 characters.",
};

/** A generated password is shown, because the control plane stores only its hash. */
export function PasswordInput() {
  const [typed, setTyped] = useState("");
  const [generated, setGenerated] = useState("");
  const shown = generated !== "" && generated === typed;
  function generate() {
    const password = randomPassword();
    setGenerated(password);
    setTyped(password);
  }
  return (
    <Input
      label="Password"
      required
      {...PASSWORD_RULES}
      key={generated}
      autoFocus={shown}
      type={shown ? "text" : "password"}
      value={typed}
      onChange={(event) => setTyped(event.target.value)}
      hint={shown ? "Copy it now. It is not shown again." : "16 to 128 characters."}
      action={
        shown ? (
          <CopyButton label="password" text={generated} />
        ) : (
          <button type="button" className="link" onClick={generate}>
            Generate
          </button>
        )
      }
    />
  );
}

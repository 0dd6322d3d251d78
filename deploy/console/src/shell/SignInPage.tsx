import { signIn } from "../api/client";
import { Form } from "../forms/Form";
import { Input } from "../forms/fields";
import { Card } from "../ui/Card";
import { Brand } from "./Brand";
import { SignOnButton } from "./SingleSignOn";

export function SignInPage() {
  return (
    <main className="sign-in stack">
      <Brand />
      <Card>
        <h1>Sign in</h1>
        <SignOnButton />
        <Form
          submit="Sign in"
          onSubmit={(values) => signIn(values.filled("AccessKeyId", "SecretAccessKey"))}
        >
          <Input label="Access key ID" name="AccessKeyId" autoComplete="username" required />
          <Input
            label="Secret access key"
            name="SecretAccessKey"
            type="password"
            autoComplete="current-password"
            required
          />
        </Form>
      </Card>
      <p className="muted">
        Your first access key is in the file <code>credentials</code>, in the directory of{" "}
        <code>engram serve</code>.
      </p>
    </main>
  );
}

import { useQuery } from "@tanstack/react-query";
import { LoaderCircleIcon, LogInIcon } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { postJson } from "../api/client";
import { useSession } from "../api/session";
import { Card } from "../ui/Card";
import { Notice } from "../ui/Notice";
import { Brand } from "./Brand";

/** Appears only if the control plane has an identity provider. */
export function SignOnButton() {
  const url = useQuery({
    queryKey: ["login-options"],
    queryFn: () => postJson<{ SsoUrl?: string }>("login-options", {}),
    refetchInterval: (query) => (query.state.data ? false : 2000),
  }).data?.SsoUrl;
  if (!url) return null;
  return (
    <>
      <div className="row">
        <button
          type="button"
          className="primary"
          onClick={() => location.assign(url + location.hash)}
        >
          <LogInIcon /> Use single sign-on
        </button>
      </div>
      <p className="muted">Or use an access key:</p>
    </>
  );
}

type Progress = { state: "waiting" | "over" } | { state: "refused"; message: string };

/** Shows a sign-on's progress or refusal in place of the console. */
export function SignOnProgress(props: { signOn?: Promise<void>; children: ReactNode }) {
  const { signOn, children } = props;
  const session = useSession();
  const [progress, setProgress] = useState<Progress>({ state: signOn ? "waiting" : "over" });
  useEffect(() => {
    signOn?.then(
      () => setProgress({ state: "over" }),
      (error: unknown) => setProgress({ state: "refused", message: (error as Error).message }),
    );
  }, [signOn]);
  if (progress.state === "over") return children;
  return (
    <main className="sign-in stack">
      <Brand />
      <Card>
        {progress.state === "refused" ? (
          <>
            <h1>Single sign-on failed</h1>
            <Notice tone="bad">{progress.message}</Notice>
            <div className="row">
              <button type="button" autoFocus onClick={() => setProgress({ state: "over" })}>
                {session ? "Back to the console" : "Back to sign-in"}
              </button>
            </div>
          </>
        ) : (
          <p className="row" role="status">
            <LoaderCircleIcon className="spin" /> Waiting for the identity provider
          </p>
        )}
      </Card>
    </main>
  );
}

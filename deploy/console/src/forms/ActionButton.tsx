import { useNavigate } from "react-router";
import { useReadOnly } from "../api/session";
import { toast } from "../ui/Toaster";

export const READ_ONLY_REASON =
  "Your access is read-only. Sign in as an administrator to make changes.";

export interface ActionButtonProps {
  label: string;
  variant?: "primary" | "danger";
  /** Why the action cannot run now. */
  unavailable?: string | false;
}

/** Starts a change. An unavailable button stays focusable, so that it can explain why. */
export function ActionButton({
  label,
  variant,
  unavailable,
  onClick,
}: ActionButtonProps & { onClick: () => void }) {
  const reason = useReadOnly() ? READ_ONLY_REASON : unavailable || undefined;
  return (
    <button
      type="button"
      className={variant}
      aria-disabled={!!reason}
      title={reason}
      onClick={reason ? () => toast(reason) : onClick}
    >
      {label}
    </button>
  );
}

export function ActionLink({ to, ...button }: ActionButtonProps & { to: string }) {
  const navigate = useNavigate();
  return <ActionButton {...button} onClick={() => void navigate(to)} />;
}

import { LockIcon } from "lucide-react";
import type { ReactNode } from "react";
import { useReadOnly } from "../api/session";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";

export function AdministratorsOnly({ task, children }: { task: string; children: ReactNode }) {
  if (!useReadOnly()) return children;
  return (
    <Card>
      <Empty icon={LockIcon} title={`${task} is for administrators`}>
        Read-only access shows settings and metrics, but not the data in a cluster.
      </Empty>
    </Card>
  );
}

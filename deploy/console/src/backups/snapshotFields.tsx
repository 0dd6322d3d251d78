import { type ComponentProps, useState } from "react";
import { useList } from "../api/queries";
import { NameInput, Select } from "../forms/fields";

/** Proposes a name that ends with the current time. */
export function SnapshotNameInput({
  prefix,
  ...input
}: { prefix: string } & ComponentProps<typeof NameInput>) {
  const [now] = useState(() =>
    new Date().toISOString().slice(0, 19).replace(/[-:]/g, "").replace("T", "-"),
  );
  return <NameInput defaultValue={`${prefix}-${now}`} {...input} />;
}

export function BackupKeySelect({ blank, value }: { blank: string; value?: string }) {
  const keys = useList("BackupKeys");
  return (
    <Select
      label="Backup key"
      name="KmsKeyId"
      blank={blank}
      options={keys.map((key) => key.KeyId)}
      defaultValue={value?.split("/").at(-1)}
      hint="Encrypts backups, and a new cluster's disks. Manage keys under Credentials."
    />
  );
}

import { KeyRoundIcon } from "lucide-react";
import { perform } from "../api/client";
import { useList } from "../api/queries";
import { ActionDialog } from "../forms/ActionDialog";
import { DeleteDialog } from "../forms/DeleteDialog";
import { DescriptionInput, NameInput } from "../forms/fields";
import { Card } from "../ui/Card";
import { Copyable } from "../ui/Copyable";
import { Empty } from "../ui/Empty";
import { Captioned, Table } from "../ui/Table";

export function BackupKeysCard() {
  return (
    <Card
      title="Backup keys"
      description="Keep a copy of each key file: encrypted backups cannot be read without it."
      actions={
        <ActionDialog
          label="Create backup key"
          done="Backup key created"
          onSubmit={(values) => perform("CreateBackupKey", values.filled("KeyId", "Description"))}
        >
          <NameInput name="KeyId" />
          <DescriptionInput />
        </ActionDialog>
      }
    >
      <Table
        rows={useList("BackupKeys")}
        rowKey={(key) => key.KeyId}
        columns={{
          Name: (key) => <Captioned caption={key.Description}>{key.KeyId}</Captioned>,
          File: (key) => <Copyable label="path" text={key.File} />,
        }}
        actions={(key) => <DeleteDialog name={key.KeyId} action="DeleteBackupKey" member="KeyId" />}
        empty={
          <Empty icon={KeyRoundIcon} title="No backup keys">
            Create one to encrypt the snapshots and the log archive of a new cluster.
          </Empty>
        }
      />
    </Card>
  );
}

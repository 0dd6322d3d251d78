import { perform } from "../api/client";
import { useList } from "../api/queries";
import type { Acl } from "../api/types";
import { ActionDialog } from "../forms/ActionDialog";
import { DeleteDialog, inUseBy } from "../forms/DeleteDialog";
import { type FormValues, nonEmpty } from "../forms/FormValues";
import { CheckList, NameInput } from "../forms/fields";
import { formatList } from "../text/format";
import { Badge, StatusBadge } from "../ui/Badge";
import { Card } from "../ui/Card";
import { Captioned, Table } from "../ui/Table";

export function AclsCard() {
  const acls = useList("ACLs");
  return (
    <Card
      title="ACLs"
      description="An ACL is a set of users. Each cluster has one."
      actions={
        <ActionDialog label="Create ACL" done="ACL created" onSubmit={create}>
          <NameInput name="ACLName" taken={acls.map((acl) => acl.Name)} />
          <UserChoice />
        </ActionDialog>
      }
    >
      <Table
        rows={acls}
        rowKey={(acl) => acl.Name}
        columns={{
          Name: (acl) => <Captioned>{acl.Name}</Captioned>,
          Status: (acl) => <StatusBadge status={acl.Status} />,
          Users: (acl) => formatList(acl.UserNames),
          Clusters: (acl) => formatList(acl.Clusters),
        }}
        actions={(acl) =>
          acl.Name === "open-access" ? (
            <Badge>built in</Badge>
          ) : (
            <>
              <ActionDialog
                label="Edit"
                title={`Edit ${acl.Name}`}
                submit="Save"
                done="ACL saved"
                onSubmit={(values) => update(acl, values.all("UserNames"))}
              >
                <UserChoice selected={requestedUsers(acl)} />
              </ActionDialog>
              <DeleteDialog
                name={acl.Name}
                action="DeleteACL"
                member="ACLName"
                unavailable={inUseBy(acl.Clusters)}
              />
            </>
          )
        }
      />
    </Card>
  );
}

function UserChoice({ selected }: { selected?: string[] }) {
  const names = useList("Users")
    .map((user) => user.Name)
    .filter((name) => name !== "default");
  return (
    <CheckList
      label="Users"
      name="UserNames"
      options={names}
      selected={selected}
      hint={names.length === 0 && "There are no users yet. You can add them later."}
    />
  );
}

const create = (values: FormValues) =>
  perform("CreateACL", {
    ACLName: values.text("ACLName"),
    UserNames: nonEmpty(values.all("UserNames")),
  });

const update = (acl: Acl, names: string[]) =>
  perform("UpdateACL", {
    ACLName: acl.Name,
    UserNamesToAdd: nonEmpty(names.filter((name) => !requestedUsers(acl).includes(name))),
    UserNamesToRemove: nonEmpty(requestedUsers(acl).filter((name) => !names.includes(name))),
  });

function requestedUsers({ UserNames, PendingChanges }: Acl) {
  const kept = UserNames.filter((name) => !PendingChanges?.UserNamesToRemove?.includes(name));
  return [...kept, ...(PendingChanges?.UserNamesToAdd ?? [])];
}

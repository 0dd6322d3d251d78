import { perform } from "../api/client";
import { useList } from "../api/queries";
import { ActionDialog } from "../forms/ActionDialog";
import { DeleteDialog } from "../forms/DeleteDialog";
import { NameInput } from "../forms/fields";
import { formatList } from "../text/format";
import { Badge, StatusBadge } from "../ui/Badge";
import { Card } from "../ui/Card";
import { Captioned, Table } from "../ui/Table";
import { UserFields, readUser } from "./UserFields";

export function UsersCard() {
  const users = useList("Users");
  return (
    <Card
      title="Users"
      description="The logins of your applications. A user reaches a cluster through its ACL."
      actions={
        <ActionDialog
          label="Create user"
          variant="primary"
          done="User created"
          onSubmit={(values) => perform("CreateUser", readUser(values))}
        >
          <NameInput name="UserName" taken={users.map((user) => user.Name)} />
          <UserFields />
        </ActionDialog>
      }
    >
      <Table
        rows={users}
        rowKey={(user) => user.Name}
        columns={{
          Name: (user) => <Captioned caption={user.Authentication.Type}>{user.Name}</Captioned>,
          Status: (user) => <StatusBadge status={user.Status} />,
          "Access string": (user) => <code>{user.AccessString}</code>,
          ACLs: (user) => formatList(user.ACLNames),
        }}
        actions={(user) =>
          user.Name === "default" ? (
            <Badge>built in</Badge>
          ) : (
            <>
              <ActionDialog
                label="Edit"
                title={`Edit ${user.Name}`}
                submit="Save"
                done="User saved"
                onSubmit={(values) =>
                  perform("UpdateUser", { ...readUser(values), UserName: user.Name })
                }
              >
                <UserFields user={user} />
              </ActionDialog>
              <DeleteDialog name={user.Name} action="DeleteUser" member="UserName">
                Clients that log in as this user lose access.
              </DeleteDialog>
            </>
          )
        }
      />
    </Card>
  );
}

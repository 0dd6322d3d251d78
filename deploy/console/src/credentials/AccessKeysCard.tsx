import { useState } from "react";
import { perform } from "../api/client";
import { useList } from "../api/queries";
import type { AccessKey } from "../api/types";
import { ActionDialog } from "../forms/ActionDialog";
import { DeleteDialog } from "../forms/DeleteDialog";
import { Select } from "../forms/fields";
import { formatDuration } from "../text/format";
import { Badge } from "../ui/Badge";
import { Card } from "../ui/Card";
import { CodeBlock } from "../ui/CodeBlock";
import { Copyable } from "../ui/Copyable";
import { Notice } from "../ui/Notice";
import { Captioned, Table } from "../ui/Table";
import { Timestamp } from "../ui/Timestamp";
import {
  AccessKeyFields,
  LoginScopeFields,
  readLoginScope,
  readAccessKey,
} from "./AccessKeyFields";

const describeLogins = ({ UserNames, ClusterNames = [] }: AccessKey) =>
  UserNames && `As ${UserNames.join(", ")} to ${ClusterNames.join(", ")}`;

export function AccessKeysCard() {
  const [issued, setIssued] = useState<AccessKey>();
  const issue = async (action: string, input: object) =>
    setIssued((await perform<{ AccessKey: AccessKey }>(action, input)).AccessKey);
  return (
    <Card
      title="Access keys"
      description="For this console, the AWS CLI and Terraform, and for applications that log in with tokens."
      actions={
        <ActionDialog
          label="Create access key"
          variant="primary"
          done="Access key created"
          onSubmit={(values) => issue("CreateAccessKey", readAccessKey(values))}
        >
          <AccessKeyFields />
        </ActionDialog>
      }
    >
      {issued?.SecretAccessKey && (
        <>
          <Notice tone="warning">Copy the secret now. It is not shown again.</Notice>
          <CodeBlock
            text={`aws_access_key_id = ${issued.AccessKeyId}\naws_secret_access_key = ${issued.SecretAccessKey}`}
          />
        </>
      )}
      <Table
        rows={useList("AccessKeys")}
        rowKey={(key) => key.AccessKeyId}
        columns={{
          ID: (key) => (
            <Captioned caption={key.Description}>
              <Copyable label="access key ID" text={key.AccessKeyId} />
            </Captioned>
          ),
          Role: (key) => (
            <Captioned caption={describeLogins(key)}>
              <Badge>{key.Role}</Badge>
            </Captioned>
          ),
          Created: (key) => <Timestamp seconds={key.CreateTime} />,
          Expires: (key) => (key.ExpireTime ? <Timestamp seconds={key.ExpireTime} /> : "Never"),
        }}
        actions={({ AccessKeyId, ...key }) => (
          <>
            {key.Role === "login" && (
              <ActionDialog
                label="Edit"
                title={`Edit ${AccessKeyId}`}
                submit="Save"
                done="Access key saved"
                onSubmit={(values) =>
                  perform("UpdateAccessKey", { AccessKeyId, ...readLoginScope(values) })
                }
              >
                <LoginScopeFields clusterNames={key.ClusterNames} userNames={key.UserNames} />
              </ActionDialog>
            )}
            <ActionDialog
              label="Rotate"
              title={`Rotate ${AccessKeyId}`}
              done="Access key rotated"
              onSubmit={(values) =>
                issue("RotateAccessKey", {
                  AccessKeyId,
                  GraceSeconds: values.number("GraceSeconds"),
                })
              }
            >
              <Select
                label="The old key expires in"
                name="GraceSeconds"
                defaultValue="3600"
                options={[300, 3600, 86_400].map((seconds) => [
                  String(seconds),
                  formatDuration(seconds),
                ])}
              />
            </ActionDialog>
            <DeleteDialog name={AccessKeyId} action="DeleteAccessKey" member="AccessKeyId">
              {key.Role === "login"
                ? "Its tokens stop working. Open connections stay."
                : "Its console sessions end at once."}
            </DeleteDialog>
          </>
        )}
      />
    </Card>
  );
}

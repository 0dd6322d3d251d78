import { Link } from "react-router";
import { perform } from "../api/client";
import { useList } from "../api/queries";
import type { Named } from "../api/types";
import { ActionDialog } from "../forms/ActionDialog";
import { DeleteDialog, inUseBy } from "../forms/DeleteDialog";
import { DescriptionInput, NameInput, Select } from "../forms/fields";
import { formatList } from "../text/format";
import { Badge } from "../ui/Badge";
import { Card } from "../ui/Card";
import { Page } from "../ui/Page";
import { Captioned, Table } from "../ui/Table";

export const isDefaultGroup = (name: string) => name.startsWith("default.");

export function ParameterGroupsPage() {
  const groups = useList("ParameterGroups");
  const clusters = useList("Clusters");
  const usedBy = (group: Named) =>
    clusters
      .filter((cluster) => cluster.ParameterGroupName === group.Name)
      .map((cluster) => cluster.Name);
  return (
    <Page
      title="Parameter groups"
      description="Engine settings that clusters share."
      actions={
        <ActionDialog
          label="Create parameter group"
          variant="primary"
          done="Parameter group created"
          onSubmit={(values) =>
            perform(
              "CreateParameterGroup",
              values.filled("ParameterGroupName", "Family", "Description"),
            )
          }
        >
          <NameInput name="ParameterGroupName" taken={groups.map((group) => group.Name)} />
          <Select
            label="Family"
            name="Family"
            required
            blank="Choose a family"
            options={[...new Set(groups.map((group) => group.Family))]}
          />
          <DescriptionInput />
        </ActionDialog>
      }
    >
      <Card>
        <Table
          rows={groups}
          rowKey={(group) => group.Name}
          columns={{
            Name: (group) => (
              <Captioned caption={group.Description}>
                <Link to={group.Name}>{group.Name}</Link>
              </Captioned>
            ),
            Family: (group) => group.Family,
            Clusters: (group) => formatList(usedBy(group)),
          }}
          actions={(group) =>
            isDefaultGroup(group.Name) ? (
              <Badge>built in</Badge>
            ) : (
              <DeleteDialog
                name={group.Name}
                action="DeleteParameterGroup"
                member="ParameterGroupName"
                unavailable={inUseBy(usedBy(group))}
              />
            )
          }
        />
      </Card>
    </Page>
  );
}

import { SearchIcon } from "lucide-react";
import { useState } from "react";
import { useParams } from "react-router";
import { useList } from "../api/queries";
import { Checkbox, Input } from "../forms/fields";
import { Badge } from "../ui/Badge";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";
import { Page } from "../ui/Page";
import { Captioned, Table } from "../ui/Table";
import { ParameterActions, Value } from "./ParameterActions";
import { isDefaultGroup } from "./ParameterGroupsPage";
import type { Parameter } from "./parameter";

export function ParametersPage() {
  const { name = "" } = useParams();
  const [filter, setFilter] = useState("");
  const [onlyChanged, setOnlyChanged] = useState(false);
  const all = useList("Parameters", { ParameterGroupName: name }) as Parameter[];
  const shown = all.filter(
    ({ Name, Description = "", Modified }) =>
      (Modified || !onlyChanged) &&
      `${Name} ${Description}`.toLowerCase().includes(filter.trim().toLowerCase()),
  );
  const effective = shown.filter((parameter) => parameter.HasEffect);
  const ignored = shown.filter((parameter) => !parameter.HasEffect);
  return (
    <Page
      title={name}
      parent={{ to: "/parameters", label: "Parameter groups" }}
      description={
        isDefaultGroup(name)
          ? "Built-in groups cannot be changed. Create a group and select it in the cluster's settings."
          : "Changes apply without a restart to every cluster that uses this group."
      }
    >
      <Card>
        <Input
          label="Filter"
          type="search"
          placeholder="Name or description"
          value={filter}
          onChange={(event) => setFilter(event.target.value)}
        />
        <Checkbox
          label={`Only changed parameters (${all.filter((each) => each.Modified).length})`}
          checked={onlyChanged}
          onChange={(event) => setOnlyChanged(event.target.checked)}
        />
        <ParameterTable group={name} rows={effective} />
        {shown.length === 0 && <Empty icon={SearchIcon} title="No parameters match" />}
      </Card>
      {ignored.length > 0 && (
        <Card
          title="Without effect"
          description="Engram accepts these, so that existing configurations keep working."
        >
          <ParameterTable group={name} rows={ignored} />
        </Card>
      )}
    </Page>
  );
}

function ParameterTable({ group, rows }: { group: string; rows: Parameter[] }) {
  return (
    <Table
      rows={rows}
      rowKey={(parameter) => parameter.Name}
      columns={{
        Parameter: ({ Name, Description }) => (
          <Captioned caption={Description?.replace(/ No effect: .*/, "")}>{Name}</Captioned>
        ),
        Value: (parameter) => (
          <>
            <Value text={parameter.Value} />{" "}
            {parameter.Modified && <Badge tone="busy">changed</Badge>}
          </>
        ),
        Default: (parameter) => <Value text={parameter.DefaultValue} />,
      }}
      actions={
        isDefaultGroup(group)
          ? undefined
          : (parameter) => <ParameterActions group={group} parameter={parameter} />
      }
    />
  );
}

import { useMutation } from "@tanstack/react-query";
import { LoaderCircleIcon } from "lucide-react";
import { fetchAction } from "../api/client";
import { useReadOnly } from "../api/session";
import { Input, Select } from "../forms/fields";
import { FormValues } from "../forms/FormValues";
import { displayBytes } from "../text/bytes";
import { formatNumber, plural } from "../text/format";
import { Card } from "../ui/Card";
import { Notice } from "../ui/Notice";
import { HitTable } from "./HitTable";
import { choosesFields, withIndexedFields } from "./hits";
import type { Index, Matches } from "./types";

interface Question {
  mode: string;
  Query: string;
  Options: string;
  /** The tokens of the pages so far. */
  trail: string[];
}

export function QueryCard({ clusterName, index }: { clusterName: string; index: Index }) {
  const readOnly = useReadOnly();
  const { mutate, data, error, variables, isPending } = useMutation({
    mutationFn: async ({ mode, trail, ...rest }: Question) => {
      const input = { ClusterName: clusterName, Index: index.Name.Base64, ...rest };
      if (mode === "Explain") return fetchAction("ExplainQuery", input);
      const Aggregate = mode === "Aggregate";
      const Options = Aggregate ? rest.Options : withIndexedFields(rest.Options, index);
      return fetchAction("QueryIndex", { ...input, Options, Aggregate, NextToken: trail.at(-1) });
    },
  });
  return (
    <Card
      title={`Query ${displayBytes(index.Name)}`}
      description={
        readOnly ? "Read-only access shows a query’s plan, but no documents." : undefined
      }
    >
      <form
        className="query-form"
        onSubmit={(event) => {
          event.preventDefault();
          const values = new FormValues(new FormData(event.currentTarget));
          const [Query, Options] = [values.text("Query").trim() || "*", values.text("Options")];
          if (!isPending) mutate({ mode: values.text("Mode"), Query, Options, trail: [] });
        }}
      >
        <Input label="Query" name="Query" placeholder="*, or words, or @price:[10 20]" />
        <Input label="Options" name="Options" placeholder="SORTBY price DESC" />
        <Select
          label="Mode"
          name="Mode"
          options={readOnly ? ["Explain"] : ["Search", "Aggregate", "Explain"]}
        />
        <button className="primary" aria-disabled={isPending}>
          {isPending && <LoaderCircleIcon className="spin" />}
          Run
        </button>
      </form>
      {index.State === "backfill_in_progress" && (
        <Notice tone="busy">Queries wait until the existing keys are indexed.</Notice>
      )}
      {error && <Notice tone="bad">{error.message}</Notice>}
      {data &&
        ("Plan" in data ? (
          <pre className="value boxed" tabIndex={0}>
            {data.Plan}
          </pre>
        ) : (
          <Results
            clusterName={clusterName}
            index={index}
            matches={data}
            question={variables}
            onTurn={(trail) => mutate({ ...variables, trail })}
          />
        ))}
    </Card>
  );
}

interface ResultsProps {
  clusterName: string;
  index: Index;
  matches: Matches;
  question: Question;
  onTurn: (trail: string[]) => void;
}

function Results({
  clusterName,
  index,
  matches,
  question: { mode, Options, trail },
  onTurn,
}: ResultsProps) {
  const { Total, Rows, Partial, NextToken } = matches;
  const first = Number(trail.at(-1) ?? 0) + 1;
  const range = `${formatNumber(first)} to ${formatNumber(first + Rows.length - 1)}`;
  return (
    <>
      <div className="spread">
        <small role="status">
          {plural(Total, mode === "Aggregate" ? "row" : "document")}
          {Rows.length < Total &&
            ` · ${trail.length > 0 || NextToken ? range : formatNumber(Rows.length)} shown`}
        </small>
        <div className="row">
          {trail.length > 0 && (
            <button type="button" onClick={() => onTurn(trail.slice(0, -1))}>
              Previous
            </button>
          )}
          {NextToken && (
            <button type="button" onClick={() => onTurn([...trail, NextToken])}>
              Next
            </button>
          )}
        </div>
      </div>
      {Partial && (
        <Notice tone="warning">
          The result is too large to show whole. Ask for fewer fields or rows.
        </Notice>
      )}
      <HitTable
        clusterName={clusterName}
        index={index}
        rows={Rows}
        everyField={mode === "Aggregate" || choosesFields(Options)}
      />
    </>
  );
}

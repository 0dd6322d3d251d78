import { type ReactNode, useEffect, useState } from "react";
import { ON_DEMAND, usePages } from "../api/queries";
import { Input, type Option, Select } from "../forms/fields";
import { Boundary } from "../ui/Boundary";
import { Card } from "../ui/Card";

/** The members that DescribeEvents and DescribeAuditLog share, and the value of the choice. */
export interface Filter {
  Search?: string;
  StartTime?: number;
  EndTime?: number;
  choice?: string;
}

interface Props {
  placeholder: string;
  choice?: { label: string; options: Option[] };
  children: (filter: Filter) => ReactNode;
}

const TYPING_PAUSE_MS = 300;

/** Converts a date field's value and a time of day in the browser's zone. */
const toSeconds = (date: string, time: string) => Date.parse(`${date}T${time}`) / 1000 || undefined;

/** A card with filter fields above a list. The control plane applies them to all of its entries. */
export function Filtered({ placeholder, choice, children }: Props) {
  const [fields, setFields] = useState({ search: "", choice: "", from: "", to: "" });
  const [applied, setApplied] = useState(fields);
  useEffect(() => {
    const timer = setTimeout(() => setApplied(fields), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [fields]);
  const bind = (name: keyof typeof fields) => ({
    value: fields[name],
    onChange: ({ target }: { target: { value: string } }) =>
      setFields({ ...fields, [name]: target.value }),
  });
  const filter: Filter = {
    Search: applied.search.trim() || undefined,
    StartTime: toSeconds(applied.from, "00:00"),
    EndTime: toSeconds(applied.to, "23:59:59.999"),
    choice: applied.choice || undefined,
  };
  const reversed = (filter.StartTime ?? -Infinity) > (filter.EndTime ?? Infinity);
  return (
    <Card>
      <div className="filters" role="search">
        <Input label="Search" type="search" placeholder={placeholder} {...bind("search")} />
        {choice && <Select {...choice} blank="All" {...bind("choice")} />}
        <Input label="From" type="date" {...bind("from")} />
        <Input
          label="To"
          type="date"
          error={reversed && "This is before the first day."}
          {...bind("to")}
        />
      </div>
      {!reversed && <Boundary key={JSON.stringify(filter)}>{children(filter)}</Boundary>}
    </Card>
  );
}

/** A filtered list is not polled, because a rare match takes a scan of all entries. */
export function useFilteredPages<A extends "DescribeEvents" | "DescribeAuditLog">(
  action: A,
  { choice, ...members }: Filter,
  input: object,
) {
  const filtered = [choice, ...Object.values(members)].some(Boolean);
  const query = usePages(action, { ...members, ...input }, filtered ? ON_DEMAND : undefined);
  return { query, filtered };
}

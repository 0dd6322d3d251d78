import { Link, useSearchParams } from "react-router";
import { Select } from "../forms/fields";
import { plural } from "../text/format";

/** A cluster usually has these. A link or an address can name a higher one. */
const USUAL_DATABASES = Array.from({ length: 16 }, (_, number) => number);

/** Returns the database that the page's address names. */
export function useDatabase() {
  const text = useSearchParams()[0].get("db") ?? "";
  return /^\d{1,5}$/.test(text) ? Number(text) : 0;
}

export function DatabaseSelect() {
  const database = useDatabase();
  const [parameters, setParameters] = useSearchParams();
  return (
    <Select
      label="Database"
      options={[...new Set([...USUAL_DATABASES, database])].map(String)}
      value={database}
      onChange={(event) =>
        setParameters({ ...Object.fromEntries(parameters), db: event.target.value })
      }
    />
  );
}

/** Links to the other databases that have keys. */
export function OtherDatabases({ keyCounts }: { keyCounts: Record<string, number> }) {
  const database = useDatabase();
  const others = Object.entries(keyCounts).filter(([number]) => Number(number) !== database);
  if (others.length === 0) return null;
  return (
    <nav className="row other-databases" aria-label="Other databases">
      {others.map(([number, keys]) => (
        <Link key={number} to={`?db=${number}`}>
          Database {number} has {plural(keys, "key")}
        </Link>
      ))}
    </nav>
  );
}

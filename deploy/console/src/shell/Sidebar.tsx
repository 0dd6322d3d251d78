import {
  ArchiveIcon,
  BellIcon,
  DatabaseIcon,
  GlobeIcon,
  KeyRoundIcon,
  LogOutIcon,
  MenuIcon,
  NetworkIcon,
  RefreshCwIcon,
  ScrollTextIcon,
  SlidersHorizontalIcon,
  UsersIcon,
} from "lucide-react";
import { useState } from "react";
import { NavLink } from "react-router";
import { signOut } from "../api/client";
import { useSession } from "../api/session";
import { Brand } from "./Brand";

const LINKS = [
  ["/clusters", "Clusters", DatabaseIcon],
  ["/regions", "Regions", GlobeIcon],
  ["/snapshots", "Snapshots", ArchiveIcon],
  ["/users", "Users and ACLs", UsersIcon],
  ["/parameters", "Parameters", SlidersHorizontalIcon],
  ["/network", "Network", NetworkIcon],
  ["/credentials", "Credentials", KeyRoundIcon],
  ["/updates", "Service updates", RefreshCwIcon],
  ["/events", "Events", BellIcon],
  ["/audit", "Audit log", ScrollTextIcon],
] as const;

export function Sidebar() {
  const session = useSession();
  const [expanded, setExpanded] = useState(false);
  return (
    <aside className={expanded ? "sidebar expanded" : "sidebar"}>
      <div className="spread">
        <Brand />
        <button
          type="button"
          className="menu"
          aria-expanded={expanded}
          onClick={() => setExpanded(!expanded)}
        >
          <MenuIcon /> Menu
        </button>
      </div>
      <nav aria-label="Main">
        {LINKS.map(([to, label, Icon]) => (
          <NavLink key={to} to={to} onClick={() => setExpanded(false)}>
            <Icon />
            {label}
          </NavLink>
        ))}
      </nav>
      <footer>
        <code>{session?.AccessKeyId}</code>
        <small>{session?.Role}</small>
        <button type="button" onClick={() => void signOut()}>
          <LogOutIcon /> Sign out
        </button>
      </footer>
    </aside>
  );
}

import { Navigate, Route, Routes } from "react-router";
import { AuditPage } from "./activity/AuditPage";
import { EventsCard, EventsTab } from "./activity/EventsCard";
import { ServiceUpdatesPage } from "./activity/ServiceUpdatesPage";
import { useSession } from "./api/session";
import { BackupsTab } from "./backups/BackupsTab";
import { SnapshotsPage } from "./backups/SnapshotsPage";
import { ClusterPage } from "./clusters/ClusterPage";
import { ClustersPage } from "./clusters/ClustersPage";
import { CommandsTab } from "./commands/CommandsTab";
import { CreateClusterPage } from "./create/CreateClusterPage";
import { AccessKeysCard } from "./credentials/AccessKeysCard";
import { BackupKeysCard } from "./credentials/BackupKeysCard";
import { HotKeysTab } from "./hotkeys/HotKeysTab";
import { KeysTab } from "./keys/KeysTab";
import { MetricsTab } from "./metrics/MetricsTab";
import { SlowLogTab } from "./metrics/SlowLogTab";
import { AllowListsCard } from "./network/AllowListsCard";
import { SubnetGroupsCard } from "./network/SubnetGroupsCard";
import { NodeTab } from "./overview/NodeTab";
import { OverviewTab } from "./overview/OverviewTab";
import { ParameterGroupsPage } from "./parameters/ParameterGroupsPage";
import { ParametersPage } from "./parameters/ParametersPage";
import { RegionsPage } from "./regions/RegionsPage";
import { SearchTab } from "./search/SearchTab";
import { SettingsTab } from "./settings/SettingsTab";
import { NotFoundPage } from "./shell/NotFoundPage";
import { Shell } from "./shell/Shell";
import { SignInPage } from "./shell/SignInPage";
import { Page } from "./ui/Page";
import { AclsCard } from "./users/AclsCard";
import { UsersCard } from "./users/UsersCard";

export function App() {
  if (!useSession()) return <SignInPage />;
  return (
    <Routes>
      <Route element={<Shell />}>
        <Route index element={<Navigate to="/clusters" replace />} />
        <Route path="clusters" element={<ClustersPage />} />
        <Route path="create" element={<CreateClusterPage />} />
        <Route path="clusters/:name" element={<ClusterPage />}>
          <Route index element={<OverviewTab />} />
          <Route path="nodes/:node" element={<NodeTab />} />
          <Route path="metrics" element={<MetricsTab />} />
          <Route path="slow-log" element={<SlowLogTab />} />
          <Route path="hot-keys" element={<HotKeysTab />} />
          <Route path="keys" element={<KeysTab />} />
          <Route path="search" element={<SearchTab />} />
          <Route path="commands" element={<CommandsTab />} />
          <Route path="backups" element={<BackupsTab />} />
          <Route path="events" element={<EventsTab />} />
          <Route path="settings" element={<SettingsTab />} />
        </Route>
        <Route path="regions" element={<RegionsPage />} />
        <Route path="snapshots" element={<SnapshotsPage />} />
        <Route
          path="users"
          element={
            <Page title="Users and ACLs">
              <UsersCard />
              <AclsCard />
            </Page>
          }
        />
        <Route path="parameters" element={<ParameterGroupsPage />} />
        <Route path="parameters/:name" element={<ParametersPage />} />
        <Route
          path="network"
          element={
            <Page title="Network">
              <AllowListsCard />
              <SubnetGroupsCard />
            </Page>
          }
        />
        <Route
          path="credentials"
          element={
            <Page title="Credentials">
              <AccessKeysCard />
              <BackupKeysCard />
            </Page>
          }
        />
        <Route path="updates" element={<ServiceUpdatesPage />} />
        <Route
          path="events"
          element={
            <Page title="Events">
              <EventsCard />
            </Page>
          }
        />
        <Route path="audit" element={<AuditPage />} />
        <Route path="*" element={<NotFoundPage title="This page does not exist" />} />
      </Route>
    </Routes>
  );
}

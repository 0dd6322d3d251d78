import { QueryClientProvider } from "@tanstack/react-query";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { HashRouter } from "react-router";
import { App } from "./App";
import { queryClient } from "./api/queries";
import { continueSignOn, isSignOnPage } from "./api/signOn";
import { SignOnProgress } from "./shell/SingleSignOn";
import "./styles/base.css";
import "./styles/layout.css";
import "./styles/forms.css";
import "./styles/components.css";
import "./styles/cluster.css";
import "./overview/overview.css";
import "./metrics/metrics.css";

const signOn = isSignOnPage() ? continueSignOn() : undefined;
const root = document.getElementById("root");
if (root) {
  createRoot(root).render(
    <StrictMode>
      <QueryClientProvider client={queryClient}>
        <SignOnProgress signOn={signOn}>
          <HashRouter>
            <App />
          </HashRouter>
        </SignOnProgress>
      </QueryClientProvider>
    </StrictMode>,
  );
}

import { SizeCards } from "./SizeCards";
import { TrackingCards } from "./TrackingCards";
import "./hotkeys.css";

export function HotKeysTab() {
  return (
    <>
      <TrackingCards />
      <SizeCards />
    </>
  );
}

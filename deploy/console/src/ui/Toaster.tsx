import { useEffect, useState } from "react";

let show: ((message: { text: string }) => void) | undefined;

export const toast = (text: string) => show?.({ text });

export function Toaster() {
  const [message, setMessage] = useState<{ text: string }>();
  useEffect(() => {
    show = setMessage;
    // A newer message may be queued before React has cancelled this timer.
    const hide = () => setMessage((newest) => (newest === message ? undefined : newest));
    const timer = setTimeout(hide, 5000);
    return () => clearTimeout(timer);
  }, [message]);
  return (
    <div className="toaster" role="status">
      {message && <p>{message.text}</p>}
    </div>
  );
}

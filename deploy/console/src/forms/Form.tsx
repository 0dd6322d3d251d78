import { useMutation } from "@tanstack/react-query";
import { LoaderCircleIcon } from "lucide-react";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { queryClient } from "../api/queries";
import { Notice } from "../ui/Notice";
import { FormValues } from "./FormValues";
import { FieldErrors, useFieldErrors } from "./fieldErrors";

interface Props {
  submit: string;
  danger?: boolean;
  disabled?: boolean;
  onSubmit: (values: FormValues) => Promise<unknown>;
  onDone?: () => void;
  onCancel?: () => void;
  children: ReactNode;
}

const FOCUSABLE = "input:not([type=radio]), input:checked, select, textarea, button";

/** Submits once at a time, and keeps the input if the request fails. */
export function Form({ submit, danger, disabled, onSubmit, onDone, onCancel, children }: Props) {
  const form = useRef<HTMLFormElement>(null);
  const { errors, listeners, validate, showRefusal } = useFieldErrors();
  const [failure, setFailure] = useState<string>();
  const { mutate, isPending } = useMutation({
    mutationFn: onSubmit,
    onError: ({ message }) => {
      if (form.current && !showRefusal(form.current, message)) setFailure(message);
    },
    onSuccess: async () => {
      await queryClient.invalidateQueries();
      onDone?.();
    },
  });
  useEffect(() => form.current?.querySelector<HTMLElement>(FOCUSABLE)?.focus(), []);
  return (
    <form
      ref={form}
      className="stack"
      noValidate
      {...listeners}
      onSubmit={(event) => {
        event.preventDefault();
        if (isPending) return;
        setFailure(undefined);
        if (validate(event.currentTarget))
          mutate(new FormValues(new FormData(event.currentTarget)));
      }}
    >
      <FieldErrors value={errors}>{children}</FieldErrors>

      {failure && <Notice tone="bad">{failure}</Notice>}
      <div className="row end">
        {onCancel && (
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
        )}
        <button
          className={danger ? "primary danger" : "primary"}
          disabled={disabled}
          aria-disabled={isPending}
        >
          {isPending && <LoaderCircleIcon className="spin" />}
          {submit}
        </button>
      </div>
    </form>
  );
}

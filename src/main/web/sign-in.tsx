import {type Access, getToken, request, saveToken} from "./api";
import {type Action, ActionButton} from "./controls";

const INVALID_TOKEN_CHARACTER = /[^!-~]/;

const signIn: Action = {
  title: "Sign in",
  description: "Your token is verified now and kept until you close this tab. Leave the field empty to sign out.",
  field: {label: "Token", type: "password"},
  run: async token => {
    if (
      token &&
      (INVALID_TOKEN_CHARACTER.test(token) || (await request<Access>("access", undefined, token)).role === "none")
    ) {
      throw new Error("Invalid token. Check it and try again.");
    }
    saveToken(token);
  },
};

function signInLabel(access?: Access) {
  if (!getToken()) return "Sign in";
  return access?.role === "none" ? "Token rejected" : `Signed in: ${access?.role ?? "…"}`;
}

/** Takes the place of the page's content for a user without a valid token. */
export function SignInRequired({subject}: {subject: string}) {
  document.title = "Sign-in required | Incumbent";
  return (
    <section class="status" aria-label="Status">
      <div>
        <h1>Sign-in required</h1>
        <p>
          {getToken() && "Your token is no longer valid. "}Sign in with a viewer or operator token to view {subject}.
        </p>
        <p class="dim">An administrator can define viewer tokens with the setting incumbent.access.viewers-file.</p>
        <p class="row">
          <ActionButton action={signIn} primary>
            Sign in
          </ActionButton>
        </p>
      </div>
    </section>
  );
}

/** Says which token a part of the page needs, and offers to enter it. */
export const SignInHint = ({children}: {children: string}) => (
  <p class="row">
    <span class="dim">{children}</span>
    <ActionButton action={signIn}>Sign in</ActionButton>
  </p>
);

export const SignInButton = ({access}: {access?: Access}) => (
  <ActionButton action={signIn}>{signInLabel(access)}</ActionButton>
);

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

export const SignInButton = ({access}: {access?: Access}) => (
  <ActionButton action={signIn}>{signInLabel(access)}</ActionButton>
);

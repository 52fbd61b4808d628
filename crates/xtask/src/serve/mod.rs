//! `cargo xtask serve`: the app, built and served on this machine.
//!
//! The port opens at once. One thread answers requests, and shows the progress or the error until the build is ready.

mod status;

use std::env;
use std::fs::File;
use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::{Component, Path};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use anyhow::{Result, anyhow, bail};
use tiny_http::{Header, Request, Response, Server};

use crate::arguments::ServeOptions;
use crate::context::Context;
use crate::program;
use crate::project::Project;
use crate::site::{self, Profile, SINGLE_FILE_NAME};
use status::{Answer, BuildStatus};

const INDEX: &str = "index.html";

/// The types of the site's files, by extension. Browsers compile a program while it arrives only if its type is right.
const KINDS: [(&str, &str); 8] = [
    ("css", "text/css"),
    ("html", "text/html; charset=utf-8"),
    ("js", "text/javascript"),
    ("json", "application/json"),
    ("png", "image/png"),
    ("svg", "image/svg+xml"),
    ("txt", "text/plain; charset=utf-8"),
    ("wasm", "application/wasm"),
];

/// Builds the app and serves it until the process is stopped.
pub(crate) fn serve(context: &Context, options: &ServeOptions) -> Result<()> {
    ensure_port_is_free(options.port)?;
    let server = Server::http((Ipv4Addr::LOCALHOST, options.port))
        .map_err(|error| anyhow!("Port {} can't be listened on ({error}).", options.port))?;
    let url = format!("http://127.0.0.1:{}/", options.port);
    println!("{url} shows the build's progress, and then the app.");
    let profile = if options.dev { Profile::DEV } else { Profile::LOCAL };
    // dist/ is reserved for the published site.
    let folder = context.packages()?.target.join("serve");
    if !folder.exists() {
        println!(
            "The first time, cargo downloads and compiles some 150 libraries and the app: a few minutes, and \
             1 GB of disk. After that it takes seconds."
        );
    }
    let status = Arc::new(BuildStatus::new(options.dev));
    let (request_build, build_requests) = mpsc::channel();
    #[expect(clippy::disallowed_methods, reason = "the build tool takes no part in a run")]
    thread::spawn({
        let folder = folder.clone();
        let project = context.project.clone();
        let status = status.clone();
        let progress = context.progress.clone();
        move || {
            for request in server.incoming_requests() {
                // A browser that has gone away needs no answer, and the main thread ends only with the process.
                _ = match status.answer(file_name(request.url()) == INDEX, &progress) {
                    Answer::File if file_name(request.url()) == SINGLE_FILE_NAME => {
                        answer_download(&project, &folder, request)
                    }
                    Answer::File => answer(&folder, request),
                    Answer::Page { html, starts_build } => {
                        _ = starts_build.then(|| request_build.send(()));
                        request.respond(with_headers(
                            Response::from_string(html).with_status_code(503),
                            INDEX,
                        ))
                    }
                };
            }
        }
    });
    if !options.no_open && has_screen() {
        // A browser that does not open is no reason to stop: the address stands above.
        let _ = open::that_detached(&url);
    }
    loop {
        let built =
            site::build_in(context, profile, &folder).and_then(|()| site::offer_download(&folder));
        match &built {
            Ok(()) if options.dev => println!(
                "Ringside is served on {url}. A reload compiles it again, and Ctrl-C stops it."
            ),
            Ok(()) => println!("Ringside is served on {url} (Ctrl-C stops it)."),
            Err(error) => {
                eprintln!("\nerror: {error}\nReload {url} to try again, or stop with Ctrl-C.");
            }
        }
        status.finish(built.err().map(|error| error.to_string()));
        build_requests.recv().map_err(|_| anyhow!("The server on {url} has stopped."))?;
    }
}

/// Returns the name of the file that an address asks for.
fn file_name(url: &str) -> String {
    let path = url.split(['?', '#']).next().unwrap_or_default().trim_start_matches('/');
    if path.is_empty() || path.ends_with('/') { format!("{path}{INDEX}") } else { path.to_owned() }
}

/// Answers a request with a file of the site.
fn answer(folder: &Path, request: Request) -> io::Result<()> {
    let name = &file_name(request.url());
    // No file of the site has a name that needs encoding, or is above its folder.
    let is_inside = Path::new(name).components().all(|part| matches!(part, Component::Normal(_)));
    if is_inside
        && folder.join(name).is_dir()
        && let Ok(location) = Header::from_bytes("Location", format!("/{name}/"))
    {
        return request.respond(Response::empty(302).with_header(location));
    }
    let file = is_inside.then(|| File::open(folder.join(name))).and_then(Result::ok);
    let Some(file) = file.filter(|file| file.metadata().is_ok_and(|metadata| metadata.is_file()))
    else {
        return request
            .respond(Response::from_string("There is no such file.\n").with_status_code(404));
    };
    request.respond(with_headers(Response::from_file(file), name))
}

fn answer_download(project: &Project, folder: &Path, request: Request) -> io::Result<()> {
    request.respond(match site::pack(project, folder) {
        Ok(html) => with_headers(Response::from_string(html), SINGLE_FILE_NAME),
        Err(error) => Response::from_string(error.to_string()).with_status_code(500),
    })
}

/// Adds the headers for a file with this name.
fn with_headers<R: io::Read>(response: Response<R>, name: &str) -> Response<R> {
    let extension = name.rsplit('.').next().unwrap_or_default();
    let kind = KINDS.iter().find(|(known, _)| *known == extension).map(|(_, kind)| *kind);
    let header = |name: &str, value: &str| Header::from_bytes(name, value);
    let headers = [
        header("Content-Type", kind.unwrap_or("application/octet-stream")),
        header("Cache-Control", "no-store"),
    ];
    headers.into_iter().flatten().fold(response, Response::with_header)
}

/// Fails if another program listens on the port.
fn ensure_port_is_free(port: u16) -> Result<()> {
    let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
    let taken = || {
        anyhow!(
            "Port {port} on 127.0.0.1 is taken by another program. Stop that program, or choose \
             another port: `cargo xtask serve --port {}`.",
            if port < 65_000 { port + 1 } else { 8080 }
        )
    };
    // Closed again at once, so that below only another program can answer.
    match TcpListener::bind(address).map(drop) {
        // Some systems let a second program listen if the first one listens on every address.
        Ok(()) if TcpStream::connect_timeout(&address, Duration::from_millis(200)).is_ok() => {
            Err(taken())
        }
        Ok(()) => Ok(()),
        Err(error) if error.kind() == ErrorKind::AddrInUse => Err(taken()),
        Err(error) if error.kind() == ErrorKind::PermissionDenied => bail!(
            "This system does not let you listen on port {port}. Choose one above 1023: `cargo \
             xtask serve --port 8080`."
        ),
        Err(error) => bail!("Port {port} can't be listened on ({error})."),
    }
}

/// Whether there is a screen on which a browser can open.
fn has_screen() -> bool {
    if cfg!(any(windows, target_os = "macos")) {
        return true;
    }
    let is_set = |name| env::var_os(name).is_some_and(|value| !value.is_empty());
    (is_set("DISPLAY") || is_set("WAYLAND_DISPLAY")) && program::find("xdg-open").is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_of_a_taken_port_names_another_port() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let port = listener.local_addr().unwrap().port();
        let message = ensure_port_is_free(port).unwrap_err().to_string();
        assert!(message.contains("is taken by another program"), "{message}");
        assert!(message.contains("--port"), "{message}");
    }
}

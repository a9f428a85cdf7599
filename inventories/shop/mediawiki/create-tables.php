<?php
// Creates MediaWiki's tables and the account Admin, unless the database has a wiki. Prints "changed" if it did.
$cluster = json_decode( file_get_contents( '/etc/cluster/applications/wiki/settings.json' ), true );
$database = $cluster['databases']['main'];
$db = mysqli_init();
$db->ssl_set( null, null, $cluster['ca_file'], null, null );
$db->real_connect( $database['host'], $database['user'], $database['password'], $database['schema'], $database['port'] );

// The installer creates the main page last, so an interrupted installation has no revision, and is continued.
$hasRevisions = $db->query( "SHOW TABLES LIKE 'revision'" )->num_rows && $db->query( 'SELECT 1 FROM revision LIMIT 1' )->num_rows;
if ( !$hasRevisions ) {
	// Galera refuses the MyISAM table that the installer would create for the search index. The installer keeps existing tables.
	$db->multi_query( strtr( file_get_contents( '/usr/share/mediawiki/maintenance/tables-generated.sql' ), [
		'CREATE TABLE /*_*/' => 'CREATE TABLE IF NOT EXISTS ',
		'/*$wgDBTableOptions*/' => 'ENGINE = InnoDB DEFAULT CHARSET = binary',
		'ENGINE = MyISAM' => 'ENGINE = InnoDB',
	] ) );
	while ( $db->more_results() ) {
		$db->next_result();
	}

	// The installer reads the passwords from pipes, so that they are in no argument and in no file.
	$installer = proc_open(
		[
			PHP_BINARY, '/usr/share/mediawiki/maintenance/install.php', '--dbssl',
			"--dbserver={$database['host']}:{$database['port']}", "--dbname={$database['schema']}",
			"--dbuser={$database['user']}", '--dbpassfile=php://fd/3', '--passfile=php://fd/4',
			'--confpath=/var/cache/mediawiki', 'Shop', 'Admin',
		],
		[ 1 => fopen( 'php://stderr', 'w' ), 3 => [ 'pipe', 'r' ], 4 => [ 'pipe', 'r' ] ],
		$pipes,
		null,
		[ 'MW_CONFIG_FILE' => '/nonexistent' ] // the installer refuses to run if it finds LocalSettings.php
	);
	foreach ( [ 3 => $database['password'], 4 => $cluster['secrets']['admin_password'] ] as $number => $password ) {
		fwrite( $pipes[$number], $password );
		fclose( $pipes[$number] );
	}
	$code = proc_close( $installer );
	@unlink( '/var/cache/mediawiki/LocalSettings.php' ); // the installer's own settings have the password
	if ( $code !== 0 ) {
		exit( $code );
	}
	echo "changed\n";
}

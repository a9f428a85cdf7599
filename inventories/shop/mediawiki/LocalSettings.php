<?php
// This file has no addresses and no passwords. They come from the cluster.
$cluster = json_decode( file_get_contents( '/etc/cluster/applications/wiki/settings.json' ), true );
$database = $cluster['databases']['main'];
$cache = $cluster['caches']['sessions'];

$wgSitename = 'Shop';
$wgServer = "http://{$database['host']}"; // the wiki has the same virtual IP as its database
$wgScriptPath = '';
$wgSecretKey = $cluster['secrets']['secret_key'];
$wgCacheDirectory = '/var/cache/mediawiki';
wfLoadSkin( 'Vector' );

$wgDBtype = 'mysql';
$wgDBname = $database['schema'];
$wgDBTableOptions = 'ENGINE=InnoDB, DEFAULT CHARSET=binary';
$wgDBservers = [ [
	'type' => 'mysql',
	'host' => "{$database['host']}:{$database['port']}",
	'dbname' => $database['schema'],
	'user' => $database['user'],
	'password' => $database['password'],
	'ssl' => true,
	'sslCAFile' => $cluster['ca_file'],
	'flags' => DBO_DEFAULT,
	'load' => 1,
] ];

putenv( "SSL_CERT_FILE={$cluster['ca_file']}" ); // MediaWiki has no setting for the CA of Redis
$wgObjectCaches['sessions'] = [
	'class' => RedisBagOStuff::class,
	'servers' => [ "tls://{$cache['host']}:{$cache['port']}" ],
	'password' => [ $cache['user'], $cache['password'] ],
	'keyspace' => 'session', // the account can use only the keys session:*
];
$wgSessionCacheType = 'sessions';

// Uploads are outside the web server's directory, so that none can run as a script. img_auth.php serves them.
$wgEnableUploads = true;
$wgUploadDirectory = $cluster['shares']['uploads']['path'];
$wgUploadPath = '/img_auth.php';

$wgGroupPermissions['*']['edit'] = false;
$wgEnableEmail = false;
$wgPingback = false;
$wgJobRunRate = 0; // mediawiki-jobrunner runs the jobs
